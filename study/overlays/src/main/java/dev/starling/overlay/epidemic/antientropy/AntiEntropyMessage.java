package dev.starling.overlay.epidemic.antientropy;

import dev.starling.overlay.epidemic.Item;

/**
 * A message that finds or resolves differences between two peers. A message owns its arrays, and they must not be
 * modified.
 */
public sealed interface AntiEntropyMessage {
    /**
     * The ids of the sender's items.
     *
     * @param push whether the receiver should request the listed items that it lacks
     * @param pull whether the receiver should send its items that are not listed
     */
    record Digest(long[] ids, boolean push, boolean pull) implements AntiEntropyMessage {}

    /** A request for some of the items that a digest offered. */
    record Want(long[] ids) implements AntiEntropyMessage {}

    /**
     * A copy of an item.
     *
     * @param hops the number of links that the item has crossed on arrival
     */
    record Copy(Item item, int hops) implements AntiEntropyMessage {}
}
