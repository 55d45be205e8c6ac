package dev.starling.node.monitoring;

import java.time.Duration;
import java.util.Arrays;

/** Counts durations in fixed buckets. This class is thread-safe. */
public final class Histogram {
    /**
     * The content at one moment.
     *
     * @param upperBounds in seconds; the last one is infinite
     * @param counts the number in each bucket, not cumulative
     */
    record Snapshot(double[] upperBounds, long[] counts, double sum) {}

    private final double[] upperBounds;
    private final long[] counts;
    private double sum;

    /** @param seconds the upper bounds of the buckets, in ascending order */
    public Histogram(double... seconds) {
        upperBounds = Arrays.copyOf(seconds, seconds.length + 1);
        upperBounds[seconds.length] = Double.POSITIVE_INFINITY;
        counts = new long[upperBounds.length];
    }

    public synchronized void add(Duration duration) {
        double seconds = duration.toNanos() / 1e9;
        int found = Arrays.binarySearch(upperBounds, seconds);
        counts[found >= 0 ? found : -found - 1]++;
        sum += seconds;
    }

    synchronized Snapshot snapshot() {
        return new Snapshot(upperBounds, counts.clone(), sum);
    }
}
