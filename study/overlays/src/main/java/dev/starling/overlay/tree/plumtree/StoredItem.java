package dev.starling.overlay.tree.plumtree;

import dev.starling.overlay.tree.plumtree.PlumtreeMessage.Gossip;

/** A received item, stored to answer GRAFT requests and to optimize the tree. */
final class StoredItem {
    /** The message with which the item is forwarded. Its hop count is one more than the local one. */
    final Gossip copy;
    /**
     * The number of links that the item crossed, or would have crossed on the path to which this peer has since
     * switched.
     */
    int hops;
    /** The parent on that path, towards the source. */
    int from;

    final long storedNs;

    StoredItem(Gossip copy, int from, long storedNs) {
        this.storedNs = storedNs;
        this.copy = copy;
        this.from = from;
        hops = copy.hops() - 1;
    }
}
