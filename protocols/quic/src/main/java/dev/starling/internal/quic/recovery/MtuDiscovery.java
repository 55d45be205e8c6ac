package dev.starling.internal.quic.recovery;

import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.internal.quic.wire.PacketHeader;

/**
 * Finds the largest datagram that a path carries (RFC 9000 §14.3 and RFC 8899). It tries the maximum first, which most paths allow,
 * and then bisects. Only a connection that sends full packets probes.
 */
final class MtuDiscovery {
    private static final int BASE_BYTES = PacketHeader.BASE_DATAGRAM_BYTES;
    private static final int PROBES_MAX = 3;
    private static final int PRECISION_BYTES = 16;
    private static final int FULL_PACKETS_PER_PROBE = 16;
    private static final int BLACK_HOLE_LOSSES = 3;
    private static final long RAISE_NS = 10 * MINUTE;
    private static final long BLACK_HOLE_PAUSE_NS = 5 * SECOND;

    final int bytesMax;
    int bytes = BASE_BYTES;

    private int tooLargeBytes;
    private int lostProbes;
    private boolean probeInFlight;
    private long searchNs;
    private long fullPackets;

    /** The loss of a large packet suggests a black hole only if it was sent after this time. */
    private long suspectAfterNs;

    private int suspectLosses;

    MtuDiscovery(int bytesMax) {
        this.bytesMax = bytesMax;
        tooLargeBytes = bytesMax + 1;
    }

    /** Returns the size of the probe that is due, or 0. */
    int probeBytes(long nowNs) {
        if (bytes == bytesMax || probeInFlight || nowNs < searchNs || fullPackets < FULL_PACKETS_PER_PROBE) {
            return 0;
        }
        return tooLargeBytes > bytesMax ? bytesMax : (bytes + tooLargeBytes) / 2;
    }

    void onSent(SentPacket packet) {
        if (packet.mtuProbe) {
            probeInFlight = true;
            fullPackets = 0;
        } else if (packet.bytes == bytes) {
            fullPackets++;
        }
    }

    void onAcked(SentPacket packet, long nowNs) {
        if (packet.mtuProbe) {
            bytes = packet.bytes;
            endProbe(nowNs);
        }
        if (packet.bytes >= bytes) {
            suspectAfterNs = Math.max(suspectAfterNs, packet.sentNs);
            suspectLosses = 0;
        }
    }

    void onLost(SentPacket packet, long nowNs) {
        if (packet.mtuProbe) {
            probeInFlight = false;
            if (++lostProbes == PROBES_MAX) {
                tooLargeBytes = packet.bytes;
                endProbe(nowNs);
            }
        } else if (packet.bytes > BASE_BYTES && packet.sentNs > suspectAfterNs) {
            // One flight counts once.
            suspectAfterNs = nowNs - 1;
            if (++suspectLosses == BLACK_HOLE_LOSSES) {
                bytes = BASE_BYTES;
                searchAgainAt(nowNs + BLACK_HOLE_PAUSE_NS);
            }
        }
    }

    private void endProbe(long nowNs) {
        probeInFlight = false;
        lostProbes = 0;
        if (tooLargeBytes - bytes <= PRECISION_BYTES) {
            searchAgainAt(nowNs + RAISE_NS);
        }
    }

    private void searchAgainAt(long timeNs) {
        searchNs = timeNs;
        tooLargeBytes = bytesMax + 1;
    }
}
