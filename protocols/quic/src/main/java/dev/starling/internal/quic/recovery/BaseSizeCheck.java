package dev.starling.internal.quic.recovery;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.internal.quic.wire.PacketHeader;

/**
 * Recognizes a path that carries small packets but none of QUIC's minimum size (RFC 9000 §14.2, and the error state of RFC 8899 §5.2).
 * Only an acknowledgment makes a packet count as lost, so an outage provides no such evidence.
 */
final class BaseSizeCheck {
    /** Failing ends the connection, so random loss must not explain this many losses of full packets in a row. */
    private static final int FAILED_LOSSES = 24;

    /** One outage takes a whole flight, so only this many of its packets count. */
    private static final int LOSSES_PER_FLIGHT_MAX = 4;

    /** A policer may pass only small packets for a while. */
    private static final long FAILED_NS = 5 * SECOND;

    private int flights;
    private int losses;
    private int lossesOfFlight;
    private long firstLossNs;
    private long flightEndNs = Long.MIN_VALUE;

    void onAcked(SentPacket packet) {
        if (packet.bytes >= PacketHeader.BASE_DATAGRAM_BYTES) {
            flights = 0;
            losses = 0;
        }
    }

    void onLost(SentPacket packet, long nowNs) {
        if (packet.bytes != PacketHeader.BASE_DATAGRAM_BYTES) {
            return;
        }
        if (packet.sentNs >= flightEndNs) {
            firstLossNs = flights == 0 ? nowNs : firstLossNs;
            flightEndNs = nowNs;
            flights++;
            lossesOfFlight = 0;
        }
        if (flights > 0 && ++lossesOfFlight <= LOSSES_PER_FLIGHT_MAX) {
            losses++;
        }
    }

    /** Returns whether a full packet has been lost since the last one arrived. */
    boolean isSuspect() {
        return flights > 0;
    }

    boolean hasFailed() {
        return losses >= FAILED_LOSSES && flightEndNs - firstLossNs >= FAILED_NS;
    }
}
