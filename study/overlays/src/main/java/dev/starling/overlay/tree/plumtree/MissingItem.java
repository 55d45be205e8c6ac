package dev.starling.overlay.tree.plumtree;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** An item that was announced by IHAVE and has not arrived. */
final class MissingItem {
    final long id;
    /** The announcers that have not been sent a GRAFT yet, in the order of their announcements. */
    final ArrayDeque<Integer> announcers = new ArrayDeque<>(2);

    /** The announcer with the fewest hops, whether or not it was sent a GRAFT, or null if it has disconnected. */
    @Nullable
    Integer shortest;

    int hops;
    long graftDueNs;

    MissingItem(long id, long graftDueNs) {
        this.id = id;
        this.graftDueNs = graftDueNs;
    }

    void addAnnouncer(int peer, int hopsOverPeer) {
        if (!announcers.contains(peer)) {
            announcers.add(peer);
        }
        if (shortest == null || hopsOverPeer < hops) {
            shortest = peer;
            hops = hopsOverPeer;
        }
    }

    void removeAnnouncer(int peer) {
        announcers.remove(peer);
        if (shortest != null && shortest == peer) {
            shortest = null;
        }
    }
}
