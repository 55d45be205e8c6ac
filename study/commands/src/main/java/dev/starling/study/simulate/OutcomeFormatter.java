package dev.starling.study.simulate;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameter;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.experiment.Summary;
import dev.starling.lab.experiment.Summary.Spread;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** Formats experiment outcomes: as JSON with all values, or as text with those that fit a line. */
final class OutcomeFormatter {
    private static final int ROW_SHOWN = 12;

    private OutcomeFormatter() {}

    /** Formats one run as JSON. */
    static JsonEvent run(Outcome outcome) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (Outcome.Value value : outcome.values()) {
            values.put(value.name(), value.row() ? jsonNumbers(value.numbers()) : jsonNumber(value.number()));
        }
        return new RunEvent(outcome.seed(), values, JsonEvent.nonEmpty(outcome.traceHash()));
    }

    /** Formats the summary as JSON: the means under the values' names, then their distributions. */
    static JsonEvent summary(Simulation simulation, Summary summary, Map<String, Double> totals) {
        Map<String, Number> means = new LinkedHashMap<>();
        Map<String, Integer> missing = new LinkedHashMap<>();
        for (Spread spread : summary.spreads()) {
            means.put(meanName(spread), spread.mean());
            if (spread.missing() > 0) {
                missing.put(spread.name(), spread.missing());
            }
        }
        new TreeMap<>(totals).forEach((name, total) -> means.put(name, jsonNumber(total)));
        Map<String, List<Number>> rows = new LinkedHashMap<>();
        summary.rows().forEach((name, row) -> rows.put(name, jsonNumbers(row)));
        return new SummaryEvent(
                summary.runs(),
                means,
                rows,
                parameters(simulation),
                byName(summary, Spread::sd),
                byName(summary, Spread::min),
                byName(summary, Spread::p50),
                byName(summary, Spread::p90),
                byName(summary, Spread::p99),
                byName(summary, Spread::max),
                missing);
    }

    /** Returns the parameters in effect, by the names of their options without the dashes. */
    private static Map<String, Object> parameters(Simulation simulation) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (Parameter parameter : simulation.parameters()) {
            if (!parameter.text().isEmpty()) {
                values.put(
                        parameter.name().substring("--".length()),
                        parameter.value() instanceof Number number
                                ? jsonNumber(number.doubleValue())
                                : parameter.text());
            }
        }
        return values;
    }

    /** Returns the field for a mean. The summary's field "missing" counts the runs that lack a value. */
    private static String meanName(Spread spread) {
        return spread.name().equals("missing") ? "missingMean" : spread.name();
    }

    private static Map<String, Number> byName(Summary summary, ToDoubleFunction<Spread> statistic) {
        Map<String, Number> numbers = new LinkedHashMap<>();
        summary.spreads().forEach(spread -> numbers.put(spread.name(), jsonNumber(statistic.applyAsDouble(spread))));
        return numbers;
    }

    private static List<Number> jsonNumbers(double[] row) {
        return DoubleStream.of(row).mapToObj(OutcomeFormatter::jsonNumber).toList();
    }

    /** Returns a number, as an integer if it is whole. */
    private static Number jsonNumber(double number) {
        if (number == Math.rint(number) && Math.abs(number) < 1e15) {
            return (long) number;
        }
        return number;
    }

    /** Formats one run as text. */
    static String text(Simulation simulation, Outcome outcome) {
        StringJoiner parts = new StringJoiner("; ", "seed " + outcome.seed() + trace(outcome) + ": ", "");
        for (Outcome.Value value : outcome.values()) {
            String label = simulation.label(value.name());
            if (value.row()) {
                parts.add(label + " = " + row(value.numbers()));
            } else if (Double.isFinite(value.number())) {
                parts.add(label + " = " + text(value.number()));
            }
        }
        return parts.toString();
    }

    /** Formats the summary as text, with each value's label and its name. A value that does not vary is printed without statistics. */
    static String text(Simulation simulation, Summary summary, Outcome first) {
        Map<Spread, String> shown = new LinkedHashMap<>();
        for (Spread spread : summary.spreads()) {
            if (spread.missing() < summary.runs() && Double.isFinite(spread.mean())) {
                shown.put(spread, heading(simulation, spread.name()));
            }
        }
        // With several runs, the line of each run shows its series.
        Map<String, String> series = new LinkedHashMap<>();
        if (summary.runs() == 1) {
            summary.rows().forEach((name, numbers) -> series.put(heading(simulation, name), row(numbers)));
        }
        int width = Stream.concat(shown.values().stream(), series.keySet().stream())
                .mapToInt(String::length)
                .max()
                .orElse(0);
        StringJoiner lines = new StringJoiner(
                "\n",
                runs(summary.runs()) + (summary.runs() == 1 ? trace(first) : "") + ":\n",
                "\nTo repeat: " + simulation.command(first.seed(), summary.runs()));
        for (Map.Entry<Spread, String> row : shown.entrySet()) {
            Spread spread = row.getKey();
            String label = row.getValue() + " ".repeat(width - row.getValue().length());
            String missing = spread.missing() == 0 ? "" : ", no value in " + runs(spread.missing());
            if (spread.min() == spread.max()) {
                String each = summary.runs() == 1 || spread.missing() > 0 ? "" : " in every run";
                lines.add(String.format(Locale.ROOT, "  %s  %s%s%s", label, text(spread.min()), each, missing));
                continue;
            }
            lines.add(String.format(
                    Locale.ROOT,
                    "  %s  mean %s (sd %s), range %s..%s, median %s, 90th percentile %s%s",
                    label,
                    text(spread.mean()),
                    text(spread.sd()),
                    text(spread.min()),
                    text(spread.max()),
                    text(spread.p50()),
                    text(spread.p90()),
                    missing));
        }
        series.forEach(
                (heading, numbers) -> lines.add("  " + heading + " ".repeat(width - heading.length() + 2) + numbers));
        return lines.toString();
    }

    private static String trace(Outcome outcome) {
        return outcome.traceHash().isEmpty() ? "" : ", trace " + outcome.traceHash();
    }

    private static String heading(Simulation simulation, String name) {
        return simulation.label(name) + " (" + name + ")";
    }

    private static String row(double[] numbers) {
        StringJoiner shown = new StringJoiner(" ", "[", numbers.length > ROW_SHOWN ? " …]" : "]");
        for (int i = 0; i < Math.min(ROW_SHOWN, numbers.length); i++) {
            shown.add(text(numbers[i]));
        }
        return shown.toString();
    }

    /** Formats a whole number exactly, and any other with at least four significant digits unless it is tiny. */
    static String text(double number) {
        if ((number == Math.rint(number) || Math.abs(number) >= 1000) && Math.abs(number) < 1e15) {
            return String.valueOf(Math.round(number));
        }
        return String.format(Locale.ROOT, Math.abs(number) < 0.01 ? "%.2e" : "%.4g", number);
    }

    private static String runs(int count) {
        return count + (count == 1 ? " run" : " runs");
    }

    record RunEvent(long seed, @Inline Map<String, Object> values, Optional<String> traceHash) implements JsonEvent {}

    record SummaryEvent(
            int runs,
            @Inline Map<String, Number> means,
            @Inline Map<String, List<Number>> rows,
            Map<String, Object> parameters,
            Map<String, Number> sd,
            Map<String, Number> min,
            Map<String, Number> p50,
            Map<String, Number> p90,
            Map<String, Number> p99,
            Map<String, Number> max,
            Map<String, Integer> missing)
            implements JsonEvent {}
}
