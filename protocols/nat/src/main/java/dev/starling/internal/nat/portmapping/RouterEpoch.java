package dev.starling.internal.nat.portmapping;

import static dev.starling.internal.core.util.Nanos.SECOND;

/**
 * Detects router restarts from the epoch in its responses. The router's clock may lag by one eighth of the elapsed time
 * plus two seconds (RFC 6886 §3.6).
 */
final class RouterEpoch {
    private static final long GRACE_SECONDS = 2;

    private boolean known;
    private long seconds;
    private long atNs;

    /** Records the epoch of a response, and returns whether the router has lost its earlier mappings. */
    boolean restarted(long epochSeconds, long nowNs) {
        long elapsed = (nowNs - atNs) / SECOND;
        boolean behind = known && epochSeconds + GRACE_SECONDS < seconds + elapsed - elapsed / 8;
        known = true;
        seconds = epochSeconds;
        atNs = nowNs;
        return behind;
    }
}
