package dev.starling.internal.quic.recovery;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.internal.quic.wire.AckFrame;
import java.util.ArrayList;
import java.util.List;

/**
 * Adapts the loss thresholds to a path that reorders packets, as RFC 9002 §6.1 allows. After a spurious loss, only the time threshold
 * applies, as in RACK (RFC 8985 §6.2), and it covers the largest lateness that has been measured.
 */
final class Reordering {
    /** kPacketThreshold of RFC 9002 §6.1.1. */
    private static final int PACKET_THRESHOLD = 3;

    /** The margin on a measured lateness. */
    private static final double LATENESS_GAIN = 1.25;

    /** A later packet counts as lost, because its retransmission is likely to be faster. */
    private static final long LATENESS_NS_MAX = SECOND;

    /** The usual thresholds return after this time without a packet that is nearly as late. */
    private static final long LIFETIME_NS = 10 * SECOND;

    private static final int WATCHED_MAX = 16;

    /** A packet that was declared lost. */
    private record Watched(long number, long sentNs, long lostNs) {}

    /** A sample of the recent losses. The oldest are kept, because they reveal the largest lateness. */
    private final List<Watched> watched = new ArrayList<>(0);

    /** How much longer than the RTT the acknowledgment of a late packet takes, or 0 if the path keeps the order. */
    private long latenessNs;

    private boolean seen;
    private long seenNs;

    long latenessNs() {
        return latenessNs;
    }

    /** Returns whether a packet is lost because so many later ones have been acknowledged. */
    boolean isLostBehind(long packets) {
        return !seen && packets >= PACKET_THRESHOLD;
    }

    /** Returns the time threshold. It begins at kTimeThreshold of RFC 9002 §6.1.2, and rises to at least RACK's quarter of the RTT. */
    long lossDelayNs(long rttNs) {
        long marginNs = seen ? Math.max(rttNs / 4, (long) (LATENESS_GAIN * latenessNs)) : rttNs / 8;
        return Math.max(RttEstimator.GRANULARITY_NS, rttNs + marginNs);
    }

    void onLost(SentPacket packet, long nowNs) {
        if (watched.size() < WATCHED_MAX) {
            watched.add(new Watched(packet.number, packet.sentNs, nowNs));
        }
    }

    /** Looks for packets that have arrived although they were declared lost. */
    void onAck(AckFrame ack, long rttNs, long nowNs) {
        if (seen && nowNs - seenNs > LIFETIME_NS) {
            seen = false;
            latenessNs = 0;
        }
        for (int i = watched.size() - 1; i >= 0; i--) {
            Watched packet = watched.get(i);
            if (nowNs - packet.lostNs > LATENESS_NS_MAX) {
                watched.remove(i);
            } else if (ack.contains(packet.number)) {
                watched.remove(i);
                seen = true;
                onOvertaken(packet.sentNs, rttNs, nowNs);
            }
        }
    }

    /** Handles the acknowledgment of a packet that a later one has overtaken. */
    void onOvertaken(long sentNs, long rttNs, long nowNs) {
        long sampleNs = Math.clamp(nowNs - sentNs - rttNs, 0, LATENESS_NS_MAX);
        if (seen && 2 * sampleNs >= latenessNs) {
            seenNs = nowNs;
            latenessNs = Math.max(latenessNs, sampleNs);
        }
    }
}
