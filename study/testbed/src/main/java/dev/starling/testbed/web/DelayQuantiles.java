package dev.starling.testbed.web;

import dev.starling.internal.core.util.Statistics;
import java.util.Arrays;

/** Collects delays and computes their quantiles. The capacity exceeds the number of peers of any testbed. */
final class DelayQuantiles {
    private static final int MAX = 1 << 17;

    private long[] delaysNs = new long[8];
    private int size;
    private boolean sorted = true;

    DelayQuantiles() {}

    void add(long delayNs) {
        if (size == MAX) {
            return;
        }
        if (size == delaysNs.length) {
            delaysNs = Arrays.copyOf(delaysNs, 2 * size);
        }
        delaysNs[size++] = delayNs;
        sorted = false;
    }

    int size() {
        return size;
    }

    /** Returns a quantile in milliseconds, or NaN if there are no delays. */
    double quantileMs(double share) {
        if (!sorted) {
            Arrays.sort(delaysNs, 0, size);
            sorted = true;
        }
        return Statistics.quantile(delaysNs, size, share) / 1e6;
    }
}
