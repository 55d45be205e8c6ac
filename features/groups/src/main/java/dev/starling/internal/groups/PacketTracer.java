package dev.starling.internal.groups;

import dev.starling.core.Bytes;
import dev.starling.core.SpanRecord;
import dev.starling.core.TraceContext;
import dev.starling.core.Tracing;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.srp.SrpPacket;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Traces the propagation of packets, with one span for each peer that stores a packet. Nothing is added to the packets.
 * The trace id is the first half of the packet id. A peer's span id is derived from the packet id and its own id, which
 * the next peer knows as the sender. The span tree therefore forms without coordination, even through peers that do not
 * trace.
 */
final class PacketTracer {
    private final Tracing tracing;
    private final String label;
    private final Bytes self;

    PacketTracer(Tracing tracing, String label, Bytes self) {
        this.tracing = tracing;
        this.label = label;
        this.self = self;
    }

    /**
     * @param from the id of the peer that forwarded the packet, or null if it is this peer's own or the sender is
     *     unknown
     */
    void stored(SrpPacket packet, @Nullable Bytes from) {
        TraceContext trace = TraceContext.ofTrace(packet.packetId(), 0, true);
        if (!tracing.samples(trace)) {
            return;
        }
        boolean own = from == null && packet.hops() == 0;
        var attributes = new TreeMap<String, String>();
        attributes.put("packet", packet.packetId().hex());
        attributes.put("hops", Long.toString(packet.hops()));
        if (from != null) {
            attributes.put("from", from.hex());
        }
        long now = tracing.nowNs();
        tracing.record(SpanRecord.of(
                trace.span(spanOf(packet.packetId(), self)),
                own || from == null ? 0 : spanOf(packet.packetId(), from),
                label,
                own ? "publish" : "hop",
                own ? SpanRecord.Kind.PRODUCER : SpanRecord.Kind.CONSUMER,
                now,
                now,
                attributes));
    }

    private static long spanOf(Bytes packetId, Bytes peerId) {
        return TraceContext.spanId(
                Bytes.wrap(Hashes.sha256(Bytes.concat(packetId, peerId).backingArray())));
    }
}
