package dev.starling.srp;

import dev.starling.core.Endpoint;
import dev.starling.srp.peers.Feeds;
import dev.starling.srp.peers.KnownPeer;
import dev.starling.srp.sending.SendClass;
import dev.starling.srp.sketch.Note;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches each SYNC packet, which is either a summary or a note that begins with the token issued to its sender
 * (§18).
 */
final class Notes {
    private final SrpContext context;
    private final Greetings greetings;
    private final Feeds feeds;
    private final Comparisons comparisons;

    Notes(SrpContext context, Greetings greetings, Feeds feeds, Comparisons comparisons) {
        this.context = context;
        this.greetings = greetings;
        this.feeds = feeds;
        this.comparisons = comparisons;
    }

    void onSync(Endpoint from, @Nullable KnownPeer sender, SrpPacket packet) {
        if (sender == null || !sender.direct()) {
            context.reject(SrpRejection.UNKNOWN_PEER, "sync");
        } else if (!packet.usr3().equals(Note.MARK)) {
            comparisons.onSummary(sender, packet);
        } else if (Note.tokenOf(packet.message()) != greetings.tokenFor(from)) {
            context.reject(SrpRejection.UNSOLICITED, "note without its token");
        } else {
            take(sender, Note.decode(packet.message()));
        }
    }

    private void take(KnownPeer sender, @Nullable Note note) {
        switch (note) {
            case null -> context.reject(SrpRejection.BAD_BODY, "note");
            case Note.Feed(boolean on) -> {
                if (feeds.feed(sender, on)) {
                    context.send(sender, new Note.Feeding(), SendClass.CONTROL);
                }
            }
            case Note.Feeding() -> feeds.agreed(sender);
            case Note.Probe probe -> comparisons.onProbe(sender, probe);
            case Note.Symbols symbols -> comparisons.sketches.onSymbols(sender, symbols);
            case Note.More more -> comparisons.sketches.onMore(sender, more);
            case Note.Want want -> comparisons.sketches.onWant(sender, want);
        }
    }
}
