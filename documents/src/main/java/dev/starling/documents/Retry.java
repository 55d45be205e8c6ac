package dev.starling.documents;

import dev.starling.core.Env;

/** When to ask again for something that is missing: after a second, then ever more rarely. */
final class Retry {
    private static final long FIRST_NS = 1_000_000_000L;

    private final long longestNs;
    private long waitNs;
    private long dueNs = Env.NEVER;

    Retry(long longestNs) {
        this.longestNs = longestNs;
    }

    /** To be asked every second. */
    boolean isDue(boolean missing, long nowNs) {
        if (!missing) {
            dueNs = Env.NEVER;
            return false;
        }
        boolean due = nowNs >= dueNs;
        if (due || dueNs == Env.NEVER) {
            waitNs = due ? Math.min(2 * waitNs, longestNs) : FIRST_NS;
            dueNs = nowNs + waitNs;
        }
        return due;
    }
}
