package dev.starling.internal.srp;

import dev.starling.core.Endpoint;
import dev.starling.internal.srp.peers.FeederSelector;
import dev.starling.internal.srp.peers.GroupListExchange;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.sending.SendClass;
import dev.starling.internal.srp.sketch.SyncNote;
import org.jspecify.annotations.Nullable;

/**
 * Decodes incoming datagrams, and rejects those that are malformed, of another version, above their sender's rate or on a surplus path
 * (§1, §6, §11). It also passes on each SYNC packet, which is a summary or a note that begins with the token issued to its sender (§18).
 */
final class InboundFilter {
    private final SrpContext context;
    private final NatTraversal traversal;
    private final PingExtensionHandler extensions;
    private final FeederSelector feeds;
    private final CacheSynchronizer cacheSync;
    private final GroupListExchange groupLists;

    InboundFilter(
            SrpContext context,
            NatTraversal traversal,
            PingHandler pingHandler,
            FeederSelector feeds,
            CacheSynchronizer cacheSync) {
        this.context = context;
        this.traversal = traversal;
        this.feeds = feeds;
        this.cacheSync = cacheSync;
        extensions = pingHandler.extensions;
        groupLists = pingHandler.memberships.lists;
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

    void onSync(Endpoint from, @Nullable KnownPeer sender, SrpPacket packet) {
        if (sender == null || !sender.direct()) {
            context.reject(SrpRejection.UNKNOWN_PEER, "sync");
        } else if (!packet.usr3().equals(SyncNote.MARK)) {
            cacheSync.onSummary(sender, packet);
        } else if (SyncNote.tokenOf(packet.message()) != extensions.tokenFor(from)) {
            context.reject(SrpRejection.UNSOLICITED, "note without its token");
        } else {
            dispatch(sender, SyncNote.decode(packet.message()));
        }
    }

    private void dispatch(KnownPeer sender, @Nullable SyncNote note) {
        switch (note) {
            case null -> context.reject(SrpRejection.BAD_BODY, "note");
            case SyncNote.FeedRequest(boolean on) -> {
                if (feeds.feed(sender, on)) {
                    context.send(sender, new SyncNote.FeedConfirmation(), SendClass.CONTROL);
                }
            }
            case SyncNote.FeedConfirmation() -> feeds.agreed(sender);
            case SyncNote.Probe probe -> cacheSync.onProbe(sender, probe);
            case SyncNote.Symbols symbols -> cacheSync.sketches.onSymbols(sender, symbols);
            case SyncNote.MoreSymbols more -> cacheSync.sketches.onMore(sender, more);
            case SyncNote.Want want -> cacheSync.sketches.onWant(sender, want);
            case SyncNote.GroupsRequest request -> {
                if (!groupLists.onRequest(sender, request)) {
                    context.reject(SrpRejection.UNKNOWN_PEER, "groups");
                }
            }
            case SyncNote.Groups page -> {
                if (!groupLists.onPage(sender, page)) {
                    context.reject(SrpRejection.UNSOLICITED, "groups");
                }
            }
        }
    }
}
