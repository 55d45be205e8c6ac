package dev.starling.internal.webrtc.sctp;

/** Slow start and congestion avoidance (RFC 9260 §7.2), with at most one reduction for each round trip. */
final class CongestionWindow {
    /** The initial window of RFC 6928, which Chromium also uses. */
    private static final int INITIAL_PACKETS = 10;

    private static final int THRESHOLD_PACKETS_MIN = 4;

    private final int mtu;
    private long bytes;
    private long threshold = Long.MAX_VALUE;
    private long partialBytesAcked;
    /** The first packet that was sent after the last reduction. */
    private long recoveryEnd;

    CongestionWindow(int mtu) {
        this.mtu = mtu;
        bytes = (long) INITIAL_PACKETS * mtu;
    }

    long bytes() {
        return bytes;
    }

    /** Grows the window if the sender was using it, and is not recovering from a loss. */
    void acknowledged(long ackedBytes, long flightBytesBefore, long packet) {
        if (packet < recoveryEnd || 2 * flightBytesBefore < bytes) {
            return;
        }
        if (bytes < threshold) {
            bytes += Math.min(ackedBytes, 2L * mtu);
        } else {
            partialBytesAcked += ackedBytes;
            if (partialBytesAcked >= bytes) {
                partialBytesAcked -= bytes;
                bytes += mtu;
            }
        }
    }

    /** Halves the window for a lost packet, and returns whether this starts a recovery. */
    boolean lost(long packet, long nextPacket) {
        if (packet < recoveryEnd) {
            return false;
        }
        threshold = Math.max(bytes / 2, (long) THRESHOLD_PACKETS_MIN * mtu);
        bytes = Math.min(bytes, threshold);
        partialBytesAcked = 0;
        recoveryEnd = nextPacket;
        return true;
    }

    void timedOut(long nextPacket) {
        lost(nextPacket, nextPacket);
        bytes = mtu;
    }

    /** Returns to the initial window after an idle period, so that no large burst is sent. */
    void restart() {
        bytes = Math.min(bytes, (long) INITIAL_PACKETS * mtu);
    }
}
