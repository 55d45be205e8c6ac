package dev.starling.cli.interop;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.internal.core.util.Statistics;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Summarizes measurements as the perf tests report them. Quartiles are interpolated linearly, and values more than 1.5
 * interquartile ranges outside them are outliers. The minimum and maximum exclude outliers.
 */
final class Samples {
    private static final double FENCE = 1.5;

    private final List<Double> sorted;
    private final String unit;

    /**
     * Creates a summary.
     *
     * @param values at least one value
     */
    Samples(List<Double> values, String unit) {
        if (values.isEmpty()) {
            throw new IllegalArgumentException("no values");
        }
        sorted = values.stream().sorted().toList();
        this.unit = unit;
    }

    /** Returns the quantile for a fraction from 0 to 1. */
    double quantile(double part) {
        return Statistics.interpolatedQuantile(
                sorted.stream().mapToDouble(value -> value).toArray(), part);
    }

    private boolean isOutlier(double value) {
        double q1 = quantile(0.25);
        double q3 = quantile(0.75);
        double reach = FENCE * (q3 - q1);
        return value < q1 - reach || value > q3 + reach;
    }

    private List<Double> usual() {
        return sorted.stream().filter(value -> !isOutlier(value)).toList();
    }

    private List<Double> outliers() {
        return sorted.stream().filter(this::isOutlier).toList();
    }

    /** Formats the summary as a YAML block. */
    String yaml(String name) {
        return name + ":\n  iterations: " + sorted.size()
                + "\n  min: " + number(usual().getFirst())
                + "\n  q1: " + number(quantile(0.25))
                + "\n  median: " + number(quantile(0.5))
                + "\n  q3: " + number(quantile(0.75))
                + "\n  max: " + number(usual().getLast())
                + "\n  outliers: " + list(outliers())
                + "\n  samples: " + list(sorted)
                + "\n  unit: " + unit;
    }

    /** Formats the summary as a JSON line. */
    JsonEvent json(String name) {
        return new SamplesEvent(
                name,
                sorted.size(),
                usual().getFirst(),
                quantile(0.25),
                quantile(0.5),
                quantile(0.75),
                usual().getLast(),
                outliers().size(),
                unit);
    }

    private static String list(List<Double> values) {
        return values.stream().map(Samples::number).collect(Collectors.joining(", ", "[", "]"));
    }

    static String number(double value) {
        return String.format(Locale.ROOT, "%.3f", value);
    }

    record SamplesEvent(
            String event,
            int iterations,
            double min,
            double q1,
            double median,
            double q3,
            double max,
            int outliers,
            String unit)
            implements JsonEvent {}
}
