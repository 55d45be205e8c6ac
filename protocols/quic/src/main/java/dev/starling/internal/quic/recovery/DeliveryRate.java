package dev.starling.internal.quic.recovery;

import static dev.starling.internal.core.util.Nanos.SECOND;

/** Takes a sample of the delivery rate from each ACK frame (draft-cheng-iccrg-delivery-rate-estimation). */
final class DeliveryRate {
    /** The total of the acknowledged bytes. */
    long deliveredBytes;

    /** That total at the time when the sample's packet was sent. */
    long priorBytes;

    /** Whether the sender lacked data during the sample, which may then underestimate the path. */
    boolean applicationLimited;

    private long intervalNs;
    private long deliveredNs;
    private long flightStartNs;
    private long limitedUntilBytes = -1;

    void onSent(SentPacket packet, long bytesInFlight) {
        if (bytesInFlight == 0) {
            flightStartNs = packet.sentNs;
            deliveredNs = packet.sentNs;
        }
        packet.deliveredBytes = deliveredBytes;
        packet.deliveredNs = deliveredNs;
        packet.flightStartNs = flightStartNs;
        packet.applicationLimited = deliveredBytes <= limitedUntilBytes;
    }

    void onApplicationLimited(long bytesInFlight) {
        limitedUntilBytes = deliveredBytes + bytesInFlight;
    }

    /** Takes the packets of a frame in ascending order, so that the newest defines the sample. */
    void onAcked(SentPacket packet, long nowNs) {
        deliveredBytes += packet.bytes;
        deliveredNs = nowNs;
        priorBytes = packet.deliveredBytes;
        applicationLimited = packet.applicationLimited;
        // Compressed acknowledgments must not suggest more than the sending rate.
        intervalNs = Math.max(packet.sentNs - packet.flightStartNs, nowNs - packet.deliveredNs);
        flightStartNs = Math.max(flightStartNs, packet.sentNs);
    }

    long bytesPerSecond() {
        return (long) ((double) (deliveredBytes - priorBytes) * SECOND / Math.max(intervalNs, 1000));
    }
}
