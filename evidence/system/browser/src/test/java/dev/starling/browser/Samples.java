package dev.starling.browser;

import java.util.ArrayList;
import java.util.List;

/** The measured values of one figure of a benchmark. */
final class Samples {
    private final List<Double> values = new ArrayList<>();

    void add(double value) {
        values.add(value);
    }

    int count() {
        return values.size();
    }

    /** Returns the value at a fraction of the sorted values, or NaN if there are none. */
    double quantile(double fraction) {
        values.sort(null);
        return values.isEmpty() ? Double.NaN : values.get((int) Math.round(fraction * (values.size() - 1)));
    }
}
