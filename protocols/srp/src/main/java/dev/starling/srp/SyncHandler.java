package dev.starling.srp;

import dev.starling.core.Endpoint;
import dev.starling.srp.peers.FeederSelector;
import dev.starling.srp.peers.KnownPeer;
import dev.starling.srp.sending.SendClass;
import dev.starling.srp.sketch.SyncNote;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches each SYNC packet, which is either a summary or a note that begins with the token issued to its sender
 * (§18).
 */
final class SyncHandler {
    private final SrpContext context;
    private final PingExtensionHandler extensions;
    private final FeederSelector feeds;
    private final CacheSynchronizer cacheSync;
    private final GroupListExchange groupLists;

    SyncHandler(SrpContext context, PingHandler pingHandler, FeederSelector feeds, CacheSynchronizer cacheSync) {
        this.context = context;
        extensions = pingHandler.extensions;
        groupLists = pingHandler.memberships.lists;
        this.feeds = feeds;
        this.cacheSync = cacheSync;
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
            case SyncNote.GroupsRequest request -> groupLists.onRequest(sender, request);
            case SyncNote.Groups page -> groupLists.onPage(sender, page);
        }
    }
}
