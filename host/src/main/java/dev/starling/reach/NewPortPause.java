package dev.starling.reach;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.IpAddress;
import org.jspecify.annotations.Nullable;

/**
 * Pauses AutoNAT's tests of newly observed ports at an IP address whose recent ones have all failed. Behind a symmetric NAT, each
 * connection shows another port, so the backoff of a single address would never apply.
 */
final class NewPortPause {
    /** Four addresses need this many dial-backs for their verdicts. */
    private static final int FAILURES_MAX = 12;

    private static final long FORGET_NS = 90 * SECOND;
    private static final long PAUSE_NS = 900 * SECOND;

    private @Nullable IpAddress ip;
    private int failures;
    private long failedNs;

    /** Records a failed dial-back to a port that has no verdict yet. */
    void onFailure(IpAddress at, long nowNs) {
        failures = at.equals(ip) && nowNs - failedNs < FORGET_NS ? failures + 1 : 1;
        ip = at;
        failedNs = nowNs;
    }

    /** Returns the time before which no new port at this address is tested. */
    long endNs(IpAddress at) {
        return at.equals(ip) && failures >= FAILURES_MAX ? failedNs + PAUSE_NS : Long.MIN_VALUE;
    }
}
