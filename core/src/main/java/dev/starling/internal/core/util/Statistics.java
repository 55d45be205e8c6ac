package dev.starling.internal.core.util;

import java.util.Arrays;
import java.util.Collection;
import java.util.function.ToDoubleFunction;

/** Means and quantiles. Each method returns NaN if there are no values. */
public final class Statistics {
    private Statistics() {}

    public static double mean(double[] values) {
        return Arrays.stream(values).average().orElse(Double.NaN);
    }

    public static <T> double mean(Collection<T> items, ToDoubleFunction<? super T> value) {
        return items.stream().mapToDouble(value).average().orElse(Double.NaN);
    }

    /** Returns the middle value, or the greater of the two middle values. */
    public static <T> double median(Collection<T> items, ToDoubleFunction<? super T> value) {
        double[] sorted = items.stream().mapToDouble(value).sorted().toArray();
        return sorted.length == 0 ? Double.NaN : sorted[sorted.length / 2];
    }

    /** Returns the value that follows the smallest {@code fraction} of the values, or the maximum for 1. */
    public static double quantile(long[] sorted, double fraction) {
        return quantile(sorted, sorted.length, fraction);
    }

    /** Returns the {@linkplain #quantile(long[], double) quantile} of the first {@code count} values. */
    public static double quantile(long[] sorted, int count, double fraction) {
        return count == 0 ? Double.NaN : (double) sorted[Math.min(count - 1, (int) (fraction * count))];
    }

    /** Returns a percentile by the nearest-rank method. */
    public static double percentile(double[] sorted, int percent) {
        return sorted.length == 0 ? Double.NaN : sorted[Math.max(0, Math.ceilDiv(percent * sorted.length, 100) - 1)];
    }

    /** Returns a quantile by linear interpolation between the two closest ranks. */
    public static double interpolatedQuantile(double[] sorted, double fraction) {
        if (sorted.length == 0) {
            return Double.NaN;
        }
        double rank = fraction * (sorted.length - 1);
        int below = (int) rank;
        return sorted[below] + (sorted[(int) Math.ceil(rank)] - sorted[below]) * (rank - below);
    }
}
