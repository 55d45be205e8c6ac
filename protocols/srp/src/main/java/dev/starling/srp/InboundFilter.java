package dev.starling.srp;

import dev.starling.core.Endpoint;
import dev.starling.srp.peers.KnownPeer;
import org.jspecify.annotations.Nullable;

/** Decodes incoming datagrams, and rejects those that are malformed, of another version, above their sender's rate or on a surplus path (§1, §6, §11). */
final class InboundFilter {
    private final SrpContext context;
    private final NatTraversal traversal;

    InboundFilter(SrpContext context, NatTraversal traversal) {
        this.context = context;
        this.traversal = traversal;
    }

    /** Returns the packet in a datagram, or null after counting a rejection. */
    @Nullable
    SrpPacket admit(int socket, Endpoint from, byte[] data) {
        context.counters.received(data.length);
        context.budget.received(from, data.length, context.now());
        return switch (SrpCodec.decode(data)) {
            case SrpCodec.Decoded.Ok(SrpPacket packet, int consumed) ->
                isAcceptable(socket, from, packet) ? packet : null;
            case SrpCodec.Decoded.Refused(SrpRejection reason, String detail) -> {
                context.reject(reason, detail);
                if (reason == SrpRejection.PORT_OPENER) {
                    traversal.onPortOpener(socket, from);
                }
                yield null;
            }
        };
    }

    private boolean isAcceptable(int socket, Endpoint from, SrpPacket packet) {
        if (packet.version() != SrpPacket.VERSION) {
            context.reject(SrpRejection.BAD_VERSION, "version " + packet.version());
            return false;
        }
        KnownPeer sender = context.peers.at(from);
        boolean connected = sender != null && sender.direct();
        boolean spreads = packet.type() == SrpType.PUBLISH || packet.type() == SrpType.JOIN;
        if (!context.rates.take(from, connected, spreads, context.now())) {
            context.reject(SrpRejection.RATE, from.toString());
            context.reached(SrpLimit.RECEIVE_RATE, context.rates.perSecond(connected, spreads));
            return false;
        }
        context.counters.received(packet.type());
        if ((packet.type() == SrpType.PING || packet.type() == SrpType.PONG) && !traversal.isOnPath(socket, from)) {
            context.reject(SrpRejection.DUPLICATE, "path");
            return false;
        }
        return true;
    }
}
