package dev.starling.internal.srp.sending;

import dev.starling.core.Endpoint;
import dev.starling.internal.core.collections.RateTable;

/**
 * Limits the rate of datagrams accepted from each endpoint, separately for multicast packets (PUBLISH and JOIN) and for
 * all others (docs/protocol/srp.md §11).
 */
public final class ReceiveRateLimiter {
    private static final int ENDPOINTS_MAX = 32_768;
    private static final int CONNECTED_FACTOR = 4;

    /** The limit for an unconnected endpoint. Connected peers may send four times as much. */
    public record Rate(long perSecond, long burst) {
        private RateTable<Endpoint> table(int factor, int endpoints) {
            return RateTable.perSecond(factor * perSecond, factor * burst, endpoints);
        }
    }

    private final RateTable<Endpoint> spreadingOfUnconnected;
    private final RateTable<Endpoint> controlOfUnconnected;
    private final RateTable<Endpoint> spreading;
    private final RateTable<Endpoint> control;
    private final Rate ofSpreading;
    private final Rate ofControl;

    /**
     * Creates a limiter.
     *
     * @param peers the maximum number of known peers
     */
    public ReceiveRateLimiter(Rate ofSpreading, Rate ofControl, int peers) {
        this.ofSpreading = ofSpreading;
        this.ofControl = ofControl;
        int endpoints = Math.min(4 * peers, Math.max(ENDPOINTS_MAX, peers));
        spreadingOfUnconnected = ofSpreading.table(1, endpoints);
        controlOfUnconnected = ofControl.table(1, endpoints);
        spreading = ofSpreading.table(CONNECTED_FACTOR, endpoints);
        control = ofControl.table(CONNECTED_FACTOR, endpoints);
    }

    /** Returns whether a datagram is accepted, and counts it if so. */
    public boolean take(Endpoint from, boolean connected, boolean spreads, long nowNs) {
        RateTable<Endpoint> ofUnconnected = spreads ? spreadingOfUnconnected : controlOfUnconnected;
        RateTable<Endpoint> ofConnected = spreads ? spreading : control;
        return (connected ? ofConnected : ofUnconnected).take(from, 1, nowNs);
    }

    /** Returns the rate that {@link #take} applies. */
    public long perSecond(boolean connected, boolean spreads) {
        return (connected ? CONNECTED_FACTOR : 1) * (spreads ? ofSpreading : ofControl).perSecond();
    }

    /** Removes the entries of endpoints whose allowance has fully recovered. */
    public void expire(long nowNs) {
        spreadingOfUnconnected.expire(nowNs);
        controlOfUnconnected.expire(nowNs);
        spreading.expire(nowNs);
        control.expire(nowNs);
    }
}
