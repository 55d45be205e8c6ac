package dev.starling.overlay.tree.rstp;

import dev.starling.overlay.epidemic.Item;

/** An event that an RSTP bridge reports. */
public sealed interface RstpEvent {
    /** An item has reached this bridge for the first time. */
    record Arrived(Item item, int hops) implements RstpEvent {}

    /**
     * The bridge's view of the tree has changed.
     *
     * @param root the bridge that it considers the root
     * @param parent the link of the root port, or -1 if the bridge itself is the root
     * @param carrying the number of links that carry items, because they forward and their other end listens
     */
    record Changed(int root, int parent, int carrying) implements RstpEvent {}

    /** The addresses learned on this link must be flushed (§17.11). */
    record Flushed(int link) implements RstpEvent {}
}
