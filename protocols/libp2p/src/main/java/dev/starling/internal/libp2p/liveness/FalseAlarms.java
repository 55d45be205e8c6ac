package dev.starling.internal.libp2p.liveness;

import static dev.starling.internal.libp2p.liveness.Timing.LONG_AGO;
import static dev.starling.internal.libp2p.liveness.Timing.ROUND_TRIPS;
import static dev.starling.internal.libp2p.liveness.Timing.SHORT_OUTAGE_NS;

/**
 * Damps the flapping of one peer's connections. On a saturated uplink, a probe waits behind the host's own data, while an empty
 * connection responds at once. The data would move there, and make that connection the next one to look silent.
 */
final class FalseAlarms {
    private static final long MEMORY_NS = ROUND_TRIPS * SHORT_OUTAGE_NS;

    private long lastNs = LONG_AGO;
    private long allowanceNs;

    /** Notes that a replaced connection has recovered. The end of an outage looks the same, so the first time has no effect. */
    void record(long silenceNs, long nowNs) {
        allowanceNs = nowNs - lastNs < MEMORY_NS ? Math.clamp(2 * silenceNs, allowanceNs, MEMORY_NS / 2) : 0;
        lastNs = nowNs;
    }

    /** Returns the addition to the timeouts of the peer's connections. */
    long allowanceNs(long nowNs) {
        return nowNs - lastNs < MEMORY_NS ? allowanceNs : 0;
    }
}
