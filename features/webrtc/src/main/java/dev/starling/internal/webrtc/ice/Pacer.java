package dev.starling.internal.webrtc.ice;

/** Spaces the unsolicited checks of all agents on one event loop by 5 ms (RFC 8445 §14.2, Appendix B.1). */
public final class Pacer {
    private static final long INTERVAL_NS = 5_000_000L;

    private long freeNs;

    /** Reserves the next free slot, and returns its time. */
    long reserve(long nowNs) {
        long slotNs = Math.max(nowNs, freeNs);
        freeNs = slotNs + INTERVAL_NS;
        return slotNs;
    }
}
