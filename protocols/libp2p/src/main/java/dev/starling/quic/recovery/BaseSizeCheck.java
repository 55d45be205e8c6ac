package dev.starling.quic.recovery;

import static dev.starling.util.Nanos.SECOND;

import dev.starling.quic.wire.PacketHeader;

/**
 * Recognizes a path that carries small packets but none of QUIC's minimum size (RFC 9000 §14.2, and the error state of RFC 8899 §5.2).
 * Only an acknowledgment makes a packet count as lost, so an outage provides no such evidence.
 */
final class BaseSizeCheck {
    /** From this many flights, probes test the path with a full and a small packet. It is MAX_PROBES of RFC 8899 §5.1.2. */
    private static final int SUSPECT_FLIGHTS = 3;

    /** Failing ends the connection, so random loss must not explain it. Each flight has lost at least one full packet. */
    private static final int FAILED_FLIGHTS = 12;

    /** A policer may pass only small packets for a while. */
    private static final long FAILED_NS = 5 * SECOND;

    private int flights;
    private long firstLossNs;
    private long flightEndNs = Long.MIN_VALUE;

    void onAcked(SentPacket packet) {
        if (packet.bytes >= PacketHeader.BASE_DATAGRAM_BYTES) {
            flights = 0;
        }
    }

    void onLost(SentPacket packet, long nowNs) {
        if (packet.bytes == PacketHeader.BASE_DATAGRAM_BYTES && packet.sentNs >= flightEndNs) {
            firstLossNs = flights == 0 ? nowNs : firstLossNs;
            flightEndNs = nowNs;
            flights++;
        }
    }

    boolean isSuspect() {
        return flights >= SUSPECT_FLIGHTS;
    }

    boolean hasFailed() {
        return flights >= FAILED_FLIGHTS && flightEndNs - firstLossNs >= FAILED_NS;
    }
}
