package dev.starling.internal.libp2p.liveness;

import java.util.random.RandomGenerator;

/** Spaces the attempts on one route. The interval doubles within the bounds of a {@link Pace}, with a jitter of 25 %. */
public final class DialSchedule {
    /** Even a restart keeps this distance from the last attempt. */
    private static final long RESTART_NS = 2 * Timing.RETRANSMISSION_NS;

    /** The bounds of the interval. Equal bounds suspend the backoff without resetting it. */
    public record Pace(long minNs, long maxNs) {}

    private long attemptNs = Timing.LONG_AGO;
    private long backoffNs;
    private double jitter;

    public long dueNs(Pace pace) {
        long jitteredNs = pace.maxNs > pace.minNs ? (long) (jitter * Math.min(backoffNs, pace.maxNs)) : 0;
        return attemptNs + (backoffNs == 0 ? RESTART_NS : Math.max(pace.minNs, jitteredNs));
    }

    public void attempted(Pace pace, long nowNs, RandomGenerator random) {
        attemptNs = nowNs;
        backoffNs = Math.max(backoffNs, Math.clamp(2 * backoffNs, pace.minNs, pace.maxNs));
        jitter = random.nextDouble(0.75, 1.25);
    }

    /** Makes an attempt due, because it has become likely to succeed. */
    public void restart() {
        backoffNs = 0;
    }
}
