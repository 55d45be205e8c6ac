package dev.starling.resumable;

import static dev.starling.util.Nanos.SECOND;

import java.util.random.RandomGenerator;

/**
 * Spaces the attempts on one route to a peer. They have their shortest interval while success is urgent or likely, and then back off with
 * jitter.
 */
final class RedialSchedule {
    /** The time for which attempts stay frequent after the last reason to hurry. */
    static final long HURRY_NS = 10 * SECOND;

    private static final long INTERVAL_MAX_NS = 180 * SECOND;

    private long attemptNs = Long.MIN_VALUE / 2;
    private double jitter = 1;

    /**
     * Returns whether an attempt is due, and records it if so.
     *
     * @param hurriedNs the time of the last reason to hurry
     */
    boolean begins(long intervalMinNs, long hurriedNs, long nowNs, RandomGenerator random) {
        long backoffNs = Math.clamp((attemptNs - hurriedNs - HURRY_NS) / 2, 0, INTERVAL_MAX_NS);
        if (nowNs - attemptNs < Math.max(intervalMinNs, (long) (jitter * backoffNs))) {
            return false;
        }
        attemptNs = nowNs;
        jitter = backoffNs > 0 ? random.nextDouble(0.75, 1.25) : 1;
        return true;
    }
}
