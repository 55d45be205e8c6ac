package dev.starling.study.testbed;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.TextStyle;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.SnapshotResult;
import dev.starling.testbed.trace.TraceStore;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Formats the testbed's snapshot and trace statistics. */
final class TestbedSummaryFormatter {
    private TestbedSummaryFormatter() {}

    static JsonEvent json(MainJob.Summary summary, List<String> problems, boolean ok) {
        TraceStore.Statistics traces = summary.traces();
        return new SummaryEvent(
                summary.world(),
                summary.transport(),
                summary.peers(),
                summary.links(),
                summary.linksMissing(),
                new PingFields(
                        summary.pingsSent(), summary.pingsAnswered(), Math.round(summary.rttMsP50() * 1000) / 1000.0),
                summary.published(),
                summary.delivered(),
                summary.snapshot().map(TestbedSummaryFormatter::fields).orElse(null),
                new TraceFields(
                        traces.spans(), traces.peersInLargestTrace(), Math.round(traces.hopsP50Ms() * 1000) / 1000.0),
                problems,
                ok);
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

    private static SnapshotFields fields(SnapshotResult result) {
        return new SnapshotFields(
                result.consistent(),
                result.conserved(),
                result.report().processes().size(),
                result.report().channels(),
                result.report().inFlight());
    }

    record SummaryEvent(
            String world,
            String transport,
            int peers,
            int links,
            int linksMissing,
            PingFields pings,
            int published,
            int delivered,
            @Nullable SnapshotFields snapshot,
            TraceFields traces,
            List<String> problems,
            boolean ok)
            implements JsonEvent {}

    record PingFields(int sent, int answered, double rttMsP50) {}

    record SnapshotFields(boolean consistent, boolean conserved, int processes, long channels, long inFlight) {}

    record TraceFields(int spans, int peersInLargestTrace, double hopsP50Ms) {}
}
