package dev.starling.documents;

import dev.starling.core.Env;
import dev.starling.internal.core.retry.Backoff;

/** Schedules repeated requests for missing data, with a backoff that starts at one second. */
final class RetryTimer {
    private static final long FIRST_NS = 1_000_000_000L;

    private final Backoff backoff;
    private int attempts;
    private long dueNs = Env.NEVER;

    RetryTimer(long longestNs) {
        backoff = Backoff.exponential(FIRST_NS, longestNs);
    }

    /** Returns whether a request is due. The caller polls it every second. */
    boolean isDue(boolean missing, long nowNs) {
        if (!missing) {
            dueNs = Env.NEVER;
            return false;
        }
        boolean due = nowNs >= dueNs;
        if (due || dueNs == Env.NEVER) {
            attempts = due ? attempts + 1 : 1;
            dueNs = nowNs + backoff.delayNs(attempts);
        }
        return due;
    }
}
