package dev.starling.filesharing.gnutella.handshake;

import java.time.Duration;

/**
 * The properties that decide whether a peer is capable of being an ultrapeer.
 *
 * @param reachable whether it can accept connections
 * @param uptime how long it has been running
 * @param downKBps its download bandwidth in kilobytes per second
 * @param upKBps its upload bandwidth in kilobytes per second
 */
public record Candidate(boolean reachable, Duration uptime, int downKBps, int upKBps) {
    private static final Duration UPTIME_MIN = Duration.ofHours(1);
    private static final int DOWN_MIN = 15;
    private static final int UP_MIN = 10;

    /**
     * Returns whether the peer is ultrapeer-capable by LimeWire's rules: it is reachable, has run for an hour, and has
     * 15 KB/s downstream and 10 KB/s upstream.
     */
    public boolean fit() {
        return reachable && uptime.compareTo(UPTIME_MIN) >= 0 && downKBps >= DOWN_MIN && upKBps >= UP_MIN;
    }
}
