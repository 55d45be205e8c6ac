package dev.starling.overlay.tree.plumtree;

import dev.starling.overlay.epidemic.Item;

/** A message between Plumtree peers. */
public sealed interface PlumtreeMessage {
    /**
     * An item, sent by eager push or in response to a GRAFT.
     *
     * @param hops the number of links that the item has crossed on arrival
     */
    record Gossip(Item item, int hops) implements PlumtreeMessage {}

    /**
     * Announces items on a lazy link. The message owns its arrays, and they must not be modified.
     *
     * @param ids the ids of the items
     * @param hops for each item, the number of links that it would have crossed on this path
     */
    record IHave(long[] ids, int[] hops) implements PlumtreeMessage {}

    /**
     * Makes the link eager and requests an announced item.
     *
     * @param wanted whether the item should be sent; false if only the link changes, as in the paper's optimization
     * @param grafts the number of times that the link has been grafted, including this time
     */
    record Graft(long id, boolean wanted, int grafts) implements PlumtreeMessage {}

    /**
     * Makes the link lazy, because the item arrived on another link.
     *
     * @param grafts the number of times that the link has been grafted, as known to the sender
     */
    record Prune(int grafts) implements PlumtreeMessage {}
}
