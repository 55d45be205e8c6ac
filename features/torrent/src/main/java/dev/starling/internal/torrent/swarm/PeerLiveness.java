package dev.starling.internal.torrent.swarm;

import static dev.starling.internal.core.util.Nanos.SECOND;

/** The keep-alive and timeout timers of one connection. */
final class PeerLiveness {
    private static final long NUDGE_NS = SECOND;
    private static final long KEEP_ALIVE_NS = 100 * SECOND;
    private static final long SILENT_NS = 180 * SECOND;

    final long sinceNs;
    private long lastReceivedNs;
    private long lastSentNs;
    private boolean nudged;

    PeerLiveness(long nowNs) {
        sinceNs = nowNs;
        lastReceivedNs = nowNs;
        lastSentNs = nowNs;
    }

    void onReceived(long nowNs) {
        lastReceivedNs = nowNs;
    }

    void onSent(long nowNs) {
        lastSentNs = nowNs;
    }

    boolean isSilent(long nowNs) {
        return nowNs - lastReceivedNs > SILENT_NS;
    }

    /** Returns whether the caller must send a keep-alive now. */
    boolean pollKeepAlive(long nowNs) {
        // Transmission reads data that arrived with the handshake only when more data follows.
        boolean nudge = !nudged && nowNs - sinceNs >= NUDGE_NS;
        nudged |= nudge;
        return nudge || nowNs - lastSentNs > KEEP_ALIVE_NS;
    }
}
