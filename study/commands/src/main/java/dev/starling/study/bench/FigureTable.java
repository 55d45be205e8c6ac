package dev.starling.study.bench;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.testbed.srp.Measurement;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Prints one row for each measurement of the Stream Relay Protocol. The JSON output always compares it with its target. */
public final class FigureTable implements Consumer<Measurement> {
    /** The description of the JSON output, for help texts. */
    public static final String JSON =
            "With --json each row is {\"event\":\"figure\",\"name\",\"claim\",\"source\",\"value\",\"unit\",\"aim\",\"runs\",\"holds\"},"
                    + " the last line {\"event\":\"summary\",\"aims\",\"missed\"}.";

    private final Console console;
    private final boolean verdicts;
    private boolean begun;
    private int aims;
    private int missed;

    private FigureTable(Console console, boolean verdicts) {
        this.console = console;
        this.verdicts = verdicts;
    }

    /** Returns a table of claims, whose text also shows each target and whether it is met. */
    public static FigureTable ofClaims(Console console) {
        return new FigureTable(console, /* verdicts= */ true);
    }

    /** Returns a table whose text shows only the measurements. */
    static FigureTable ofMeasurements(Console console) {
        return new FigureTable(console, /* verdicts= */ false);
    }

    /**
     * Returns the parts that {@code --only} names, or all parts without it.
     *
     * @throws IllegalArgumentException if a name is unknown
     */
    public static <E extends Enum<E>> List<E> parts(List<E> all, @Nullable List<String> only) {
        if (only == null) {
            return all;
        }
        List<String> words =
                all.stream().map(part -> part.name().toLowerCase(Locale.ROOT)).toList();
        for (String word : only.isEmpty() ? List.of(",") : only) {
            if (!words.contains(word)) {
                throw new IllegalArgumentException(
                        "--only takes one or more of " + String.join(", ", words) + ", not \"" + word + "\"");
            }
        }
        return all.stream()
                .filter(part -> only.contains(words.get(all.indexOf(part))))
                .toList();
    }

    @Override
    public void accept(Measurement figure) {
        String head =
                begun ? "" : row(verdicts ? "claim" : "benchmark", "source", "measured", "target", "runs", "") + "\n";
        begun = true;
        aims += figure.aim().isSet() ? 1 : 0;
        missed += figure.holds() ? 0 : 1;
        console.result(
                () -> json(figure),
                () -> head
                        + row(
                                figure.what(),
                                figure.source(),
                                figure.measured(),
                                figure.aim().toString(),
                                Integer.toString(figure.runs()),
                                figure.verdict()));
    }

    private String row(String claim, String source, String measured, String aim, String runs, String verdict) {
        if (!verdicts) {
            return String.format(Locale.ROOT, "%-62s %10s %4s", claim, measured, runs);
        }
        return String.format(Locale.ROOT, "%-62s %-19s %10s %10s %4s  %s", claim, source, measured, aim, runs, verdict)
                .stripTrailing();
    }

    private JsonEvent json(Measurement figure) {
        return new FigureEvent(
                figure.name(),
                figure.what(),
                figure.source(),
                figure.value(),
                figure.unit(),
                figure.runs(),
                verdicts
                        ? Optional.of(new VerdictFields(
                                figure.aim().toString(), figure.aim().isSet() ? figure.holds() : null))
                        : Optional.empty());
    }

    /** Prints the summary, if this table has one, and returns whether all targets were met. */
    public boolean end() {
        if (verdicts) {
            console.result(
                    () -> new SummaryEvent(aims, missed), () -> (aims - missed) + " of " + aims + " targets are met");
        }
        return missed == 0;
    }

    record SummaryEvent(int aims, int missed) implements JsonEvent {}

    record FigureEvent(
            String name,
            String claim,
            String source,
            double value,
            String unit,
            int runs,
            @Inline Optional<VerdictFields> verdict)
            implements JsonEvent {}

    record VerdictFields(String aim, @Nullable Boolean holds) {}
}
