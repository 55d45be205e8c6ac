package dev.starling.overlay.epidemic.gossip;

import dev.starling.overlay.epidemic.Item;

/** A message between gossiping peers. */
public sealed interface GossipMessage {
    /**
     * An unsolicited item.
     *
     * @param hops the number of links that the item has crossed on arrival
     */
    record Push(Item item, int hops) implements GossipMessage {}

    /**
     * A request for the hot items whose ids are not listed.
     *
     * @param known the ids that the sender has; the message owns the array, and it must not be modified
     */
    record Pull(long[] known) implements GossipMessage {}

    /** An item sent in response to a pull request. */
    record Reply(Item item, int hops) implements GossipMessage {}
}
