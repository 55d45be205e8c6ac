package dev.starling.study.simulate;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.TerminalText;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.lab.experiment.Catalogue;
import dev.starling.lab.experiment.Claim;
import dev.starling.lab.experiment.Crew;
import dev.starling.lab.experiment.Finding;
import dev.starling.lab.experiment.LabReport;
import dev.starling.lab.experiment.LabStore;
import dev.starling.lab.experiment.Laboratory;
import dev.starling.lab.experiment.Summary;
import dev.starling.lab.experiment.Sweep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * {@code starling lab run}.
 *
 * @param claim the claim to test, or null for all
 * @param out the folder for the findings of all claims
 * @param fresh whether to repeat claims that already have findings
 */
record LabRun(@Nullable Claim claim, Path out, boolean fresh) implements DistributableRuns {
    static final String ALL = "all";

    /**
     * Creates a run for a claim's name or {@code all}.
     *
     * @throws IllegalArgumentException if there is no such claim
     */
    static LabRun of(String name, Path out, boolean fresh) {
        if (name.equals(ALL)) {
            return new LabRun(null, out, fresh);
        }
        return new LabRun(
                Catalogue.find(name)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "there is no claim \"" + name + "\"; see starling lab list")),
                out,
                fresh);
    }

    @Override
    public List<Sweep> sweeps() {
        return (claim == null ? Catalogue.CLAIMS : List.of(claim))
                .stream().flatMap(one -> Laboratory.sweeps(one).stream()).toList();
    }

    @Override
    public boolean runAndReport(Console console, Progress progress, Crew crew) {
        if (claim != null) {
            Finding finding = Laboratory.begin(claim, crew).finding(progress::at);
            report(console, finding, false);
            return true;
        }
        try {
            all(console, progress, crew);
        } catch (IOException e) {
            throw new CommandFailed("cannot save the findings in " + out + ": " + FileProblems.text(e));
        }
        return true;
    }

    private void all(Console console, Progress progress, Crew crew) throws IOException {
        LabStore store = new LabStore(out);
        Map<String, Finding> earlier = new HashMap<>();
        Map<String, Laboratory.Trial> trials = new HashMap<>();
        int left = 0;
        for (Claim one : Catalogue.CLAIMS) {
            Optional<Finding> stored = fresh ? Optional.empty() : store.read(one);
            if (stored.isPresent()) {
                earlier.put(one.name(), stored.get());
            } else {
                // Submit all claims at once, so that no worker idles during the last run of a claim.
                trials.put(one.name(), Laboratory.begin(one, crew));
                left += one.points().size();
            }
        }
        List<Finding> findings = new ArrayList<>();
        long began = System.nanoTime();
        int done = 0;
        for (Claim one : Catalogue.CLAIMS) {
            Finding finding = earlier.get(one.name());
            if (finding == null) {
                long seconds = done == 0 ? -1 : (System.nanoTime() - began) / 1_000_000_000 * left / done;
                String time = seconds < 0 ? "" : ", about " + seconds + " s left";
                finding = Objects.requireNonNull(trials.get(one.name()))
                        .finding((step, at, of) -> progress.at(step + time, at, of));
                store.write(finding);
                done += one.points().size();
                left -= one.points().size();
            }
            findings.add(finding);
            report(console, finding, earlier.containsKey(one.name()));
        }
        store.report(findings);
        store.keep(
                "findings.jsonl",
                findings.stream().map(finding -> json(finding).toJson() + "\n").collect(Collectors.joining()));
        summary(console, findings);
    }

    private static void report(Console console, Finding finding, boolean earlier) {
        console.result(() -> json(finding), () -> {
            StringBuilder text = new StringBuilder(finding.claim().name() + ": " + LabReport.verdict(finding)
                    + (earlier ? " (stored result)" : String.format(Locale.ROOT, " (%.1f s)", finding.seconds())));
            for (int i = 0; i < finding.measured().size(); i++) {
                Claim.Point point = finding.claim().points().get(i);
                Summary.Spread spread = finding.measured().get(i);
                text.append(String.format(
                        Locale.ROOT,
                        "\n  %-20s %s: claimed %s%s, measured %s (sd %s)",
                        LabReport.label(point),
                        point.quantity(),
                        switch (point.relation()) {
                            case EQUAL -> "";
                            case AT_MOST -> "at most ";
                            case AT_LEAST -> "at least ";
                        },
                        OutcomeFormatter.text(point.claimed()),
                        OutcomeFormatter.text(spread.mean()),
                        OutcomeFormatter.text(spread.sd())));
            }
            String note = finding.claim().note();
            return withSymbols(finding.claim(), note == null ? text.toString() : text + "\n  " + note);
        });
    }

    /** Appends the definitions of the symbols that a text about a claim uses. */
    static String withSymbols(Claim claim, String text) {
        return text
                + Catalogue.symbolsIn(claim, text).stream()
                        .map(symbol -> "\n    " + symbol.name() + ": " + symbol.meaning())
                        .collect(Collectors.joining());
    }

    private static JsonEvent json(Finding finding) {
        Map<String, PointFields> points = new LinkedHashMap<>();
        for (int i = 0; i < finding.measured().size(); i++) {
            Claim.Point point = finding.claim().points().get(i);
            Summary.Spread spread = finding.measured().get(i);
            points.put(
                    point.label(),
                    new PointFields(
                            point.number(), point.claimed(), point.within(), spread.mean(), spread.sd(), point.runs()));
        }
        return new FindingEvent(finding.claim().name(), finding.verdict().toString(), finding.worst(), points);
    }

    private void summary(Console console, List<Finding> findings) {
        Map<String, Long> verdicts = new LinkedHashMap<>();
        StringBuilder text = new StringBuilder("Verdicts of " + findings.size() + " claims:");
        for (Claim.Verdict verdict : Claim.Verdict.values()) {
            long count = findings.stream().filter(f -> f.verdict() == verdict).count();
            verdicts.put(verdict.toString(), count);
            String name = verdict == Claim.Verdict.HOLDS_WITHIN
                    ? "holds within three times the tolerance"
                    : verdict.toString();
            text.append(String.format(Locale.ROOT, "\n%4d  %s", count, name));
        }
        String report = out.resolve("report.html").toString();
        console.result(
                () -> new SummaryEvent(findings.size(), verdicts, report),
                () -> text + "\nReport: " + TerminalText.block(report));
    }

    record FindingEvent(String claim, String verdict, double worst, Map<String, PointFields> points)
            implements JsonEvent {}

    record PointFields(String number, double claimed, double within, double measured, double sd, int runs) {}

    record SummaryEvent(int claims, @Inline Map<String, Long> verdicts, String report) implements JsonEvent {}
}
