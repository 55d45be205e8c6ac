package dev.starling.documents;

import dev.starling.core.Env;
import dev.starling.retry.Backoff;

/** When to ask again for something that is missing: after a second, then ever more rarely. */
final class Retry {
    private static final long FIRST_NS = 1_000_000_000L;

    private final Backoff backoff;
    private int attempts;
    private long dueNs = Env.NEVER;

    Retry(long longestNs) {
        backoff = Backoff.exponential(FIRST_NS, longestNs);
    }

    /** To be asked every second. */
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
