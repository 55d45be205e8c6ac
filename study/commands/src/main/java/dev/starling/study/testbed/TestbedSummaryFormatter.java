package dev.starling.study.testbed;

import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.TextStyle;
import dev.starling.testbed.SnapshotResult;
import dev.starling.testbed.trace.TraceStore;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Formats the testbed's snapshot and trace statistics. */
final class TestbedSummaryFormatter {
    private TestbedSummaryFormatter() {}

    /** Adds the snapshot to the summary, or null if none was taken. */
    static JsonLine snapshot(JsonLine summary, Optional<SnapshotResult> taken) {
        return taken.map(result -> summary.within("snapshot", line -> fields(line, result)))
                .orElseGet(() -> summary.withNull("snapshot"));
    }

    /** Adds the trace statistics to the summary. */
    static void traces(JsonLine traces, TraceStore.Statistics statistics) {
        traces.with("spans", statistics.spans())
                .with("peersInLargestTrace", statistics.peersInLargestTrace())
                .with("hopsP50Ms", Math.round(statistics.hopsP50Ms() * 1000) / 1000.0);
    }

    /** Returns the snapshot's part of the summary text. */
    static String inShort(Optional<SnapshotResult> taken) {
        return taken.map(result -> String.format(
                        Locale.ROOT,
                        "; snapshot of %d processes and %d channels with %d messages, %s and %s",
                        result.report().processes().size(),
                        result.report().channels(),
                        result.report().inFlight(),
                        result.consistent() ? "consistent" : "NOT consistent",
                        result.conserved() ? "conserved" : "NOT conserved"))
                .orElse("");
    }

    /** Returns the end of the summary text, which gives the reasons of a failure. */
    static String verdict(TextStyle paint, List<String> problems) {
        return problems.isEmpty() ? paint.good("ok") : paint.bad("not ok") + ": " + String.join("; ", problems);
    }

    private static void fields(JsonLine line, SnapshotResult result) {
        line.with("consistent", result.consistent())
                .with("conserved", result.conserved())
                .with("processes", result.report().processes().size())
                .with("channels", result.report().channels())
                .with("inFlight", result.report().inFlight());
    }
}
