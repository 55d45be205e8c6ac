package dev.starling.internal.core.retry;

import java.time.Duration;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/** An immutable backoff schedule: the delay after each consecutive failure. The last delay repeats. Callers count the failures. */
public final class Backoff {
    private final long[] delaysNs;

    private Backoff(long[] delaysNs) {
        this.delaysNs = delaysNs;
    }

    /** Returns a schedule that starts at {@code firstNs} and doubles up to {@code maxNs}. */
    public static Backoff exponential(long firstNs, long maxNs) {
        if (firstNs <= 0 || maxNs < firstNs || maxNs > Long.MAX_VALUE / 2) {
            throw new IllegalArgumentException("a backoff cannot grow from " + firstNs + " ns to " + maxNs + " ns");
        }
        LongStream.Builder delays = LongStream.builder();
        for (long delayNs = firstNs; delayNs < maxNs; delayNs *= 2) {
            delays.add(delayNs);
        }
        return new Backoff(delays.add(maxNs).build().toArray());
    }

    /** Returns a schedule with the given delays. */
    public static Backoff of(Duration first, Duration... later) {
        return new Backoff(LongStream.concat(
                        LongStream.of(first.toNanos()), Arrays.stream(later).mapToLong(Duration::toNanos))
                .toArray());
    }

    /** Returns the delay after this many consecutive failures, counted from 1. */
    public long delayNs(int failures) {
        return delaysNs[Math.clamp(failures, 1, delaysNs.length) - 1];
    }

    /** Returns 75 % to 125 % of {@link #delayNs}, so that peers that failed together do not retry together. Draws one random number. */
    public long jitteredDelayNs(int failures, RandomGenerator random) {
        long delayNs = delayNs(failures);
        return delayNs - delayNs / 4 + random.nextLong(Math.max(1, delayNs / 2));
    }
}
