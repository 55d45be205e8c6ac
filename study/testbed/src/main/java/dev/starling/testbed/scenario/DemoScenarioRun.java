package dev.starling.testbed.scenario;

import dev.starling.testbed.check.Verdict;
import dev.starling.testbed.demo.DemoKind;
import dev.starling.testbed.demo.DemoSession;
import dev.starling.testbed.demo.Frame;
import dev.starling.testbed.demo.Scene;
import dev.starling.testbed.live.ControlAnswer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** Runs a lesson on a demonstration without waiting for a reader, and evaluates its checks. */
public final class DemoScenarioRun {
    /**
     * An executed step. Its captions have the measured values in place of their placeholders.
     *
     * @param report what happened, and the tables afterwards, as lines of text
     */
    public record Step(
            String line, String say, String see, ControlAnswer answer, Verdict verdict, List<String> report) {}

    private DemoScenarioRun() {}

    /**
     * Runs a scenario to its end, and returns the verdict of each step.
     *
     * @param listener receives each step when it has finished; an exception from it ends the run
     */
    public static Map<String, Verdict> run(DemoScenario scenario, Consumer<Step> listener) {
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        List<String> checks = scenario.checks();
        try (DemoSession session = new DemoSession(DemoKind.parse(scenario.demo()), scenario.seed())) {
            for (DemoScenario.Event event : scenario.events()) {
                String say = session.fill(event.say());
                ControlAnswer answer = session.execute(event.line());
                Verdict verdict = event.judge(answer);
                verdicts.put(checks.get(verdicts.size()), verdict);
                listener.accept(new Step(
                        event.line(),
                        say,
                        session.fill(event.see()),
                        answer,
                        verdict,
                        report(session.frames(), answer)));
            }
        }
        if (scenario.events().stream().allMatch(event -> event.expect().isEmpty())) {
            verdicts.put("checks", new Verdict(false, "the scenario has no expect; add one"));
        }
        return verdicts;
    }

    /** Leaves out the frame that only states the answer. */
    private static List<String> report(List<Frame> frames, ControlAnswer answer) {
        List<String> lines = new ArrayList<>();
        frames.stream()
                .filter(frame -> !frame.text().equals(answer.text()))
                .forEach(frame ->
                        lines.add(String.format(Locale.ROOT, "%9.3f s  %s", frame.timeMs() / 1000, frame.text())));
        if (!frames.isEmpty()) {
            frames.getLast().scene().tables().forEach(table -> lines.addAll(format(table)));
        }
        return lines;
    }

    private static List<String> format(Scene.Table table) {
        List<String> lines = new ArrayList<>(List.of("", "  " + table.title()));
        if (table.rows().isEmpty()) {
            lines.add("    " + table.empty());
            return lines;
        }
        List<List<String>> rows = new ArrayList<>(List.of(table.columns()));
        table.rows().forEach(row -> rows.add(row.cells()));
        int[] widths = new int[table.columns().size()];
        for (List<String> row : rows) {
            for (int column = 0; column < widths.length; column++) {
                widths[column] = Math.max(widths[column], row.get(column).length());
            }
        }
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder("    ");
            for (int column = 0; column < widths.length; column++) {
                line.append(row.get(column))
                        .repeat(' ', widths[column] + 2 - row.get(column).length());
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }
}
