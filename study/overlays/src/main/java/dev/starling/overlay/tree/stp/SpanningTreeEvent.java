package dev.starling.overlay.tree.stp;

import dev.starling.overlay.epidemic.Item;

/** An event that an STP bridge reports. */
public sealed interface SpanningTreeEvent {
    /** An item has reached this bridge for the first time. */
    record Arrived(Item item, int hops) implements SpanningTreeEvent {}

    /**
     * The bridge's view of the tree has changed, or a link has started to forward.
     *
     * @param root the bridge that it considers the root
     * @param parent the peer on the root port, or the bridge itself if it is the root
     * @param forwarding the number of forwarding links
     */
    record Changed(int root, int parent, int forwarding) implements SpanningTreeEvent {}
}
