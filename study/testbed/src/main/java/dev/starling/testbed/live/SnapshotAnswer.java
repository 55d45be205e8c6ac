package dev.starling.testbed.live;

import dev.starling.overlay.snapshot.SnapshotReport;
import dev.starling.testbed.SnapshotResult;
import dev.starling.testbed.run.Answer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats a snapshot as the result of a control command. */
final class SnapshotAnswer {
    private SnapshotAnswer() {}

    /**
     * Returns the result for a snapshot.
     *
     * @param peers the number of running peers
     */
    static Answer of(int initiator, SnapshotResult result, int peers) {
        SnapshotReport report = result.report();
        double ms = (report.endedNs() - report.startedNs()) / 1e6;
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("from", initiator);
        fields.put("consistent", result.consistent());
        fields.put("conserved", result.conserved());
        fields.put("processes", report.processes().size());
        fields.put("peers", peers);
        fields.put("channels", report.channels());
        fields.put("inFlight", report.inFlight());
        fields.put("durationMs", ms);
        fields.put("complete", report.complete());
        fields.put("last", last(report));
        fields.put("missing", missing(report));
        fields.put("violations", result.violations());
        return Answer.of("snapshot", fields, text(result, ms, peers));
    }

    private static String text(SnapshotResult result, double ms, int peers) {
        SnapshotReport report = result.report();
        String missing = missing(report).entrySet().stream()
                .map(each -> each.getKey() + " " + each.getValue())
                .collect(Collectors.joining(", "));
        return String.format(
                Locale.ROOT,
                "snapshot %s: %s processes, %d channels, %s in flight, %.1f ms, last report from %s; %s%s, %s%s%s",
                report.id(),
                report.processes().size() == peers ? peers : report.processes().size() + " of " + peers,
                report.channels(),
                report.inFlight() + (report.inFlight() == 1 ? " message" : " messages"),
                ms,
                last(report),
                report.processes().size() < peers ? "INCOMPLETE; the recorded part is " : "",
                result.consistent() ? "consistent" : "NOT consistent",
                result.conserved() ? "conserved" : "NOT conserved",
                missing.isEmpty() ? "" : "; missing: " + missing,
                result.violations().isEmpty() ? "" : "\n  " + String.join("\n  ", result.violations()));
    }

    private static Map<String, String> missing(SnapshotReport report) {
        Map<String, String> missing = new LinkedHashMap<>();
        report.missing()
                .forEach((name, reason) ->
                        missing.put(name.text(), reason.toString().toLowerCase(Locale.ROOT)));
        return missing;
    }

    /** Returns the process whose record arrived last. */
    private static String last(SnapshotReport report) {
        return report.afterNs().entrySet().stream()
                .max(Comparator.comparingLong(Map.Entry::getValue))
                .map(each -> each.getKey().text())
                .orElse("-");
    }
}
