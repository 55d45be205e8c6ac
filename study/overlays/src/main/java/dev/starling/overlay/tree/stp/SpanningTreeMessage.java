package dev.starling.overlay.tree.stp;

import dev.starling.overlay.epidemic.Item;

/** A message between STP bridges. */
public sealed interface SpanningTreeMessage {
    /**
     * A configuration message with the sender's priority vector (802.1D-1998 §8.3.1).
     *
     * @param root the bridge that the sender considers the root
     * @param cost the sender's path cost to the root
     * @param sender the sender's number
     * @param ageNs the message age
     */
    record Hello(int root, long cost, int sender, long ageNs) implements SpanningTreeMessage {
        /** Returns whether this vector is better than the other. */
        boolean betterThan(Hello other) {
            if (root != other.root) {
                return root < other.root;
            }
            return cost != other.cost ? cost < other.cost : sender < other.sender;
        }
    }

    /**
     * States whether the link is the sender's root port; it is sent in response to a hello. Standard bridges forward
     * onto a whole segment regardless of listeners, which between two peers would waste a copy on each link that is
     * blocked at its other end. RSTP carries this information in a flag.
     */
    record Child(boolean attached) implements SpanningTreeMessage {}

    /**
     * An item that is being forwarded along the tree.
     *
     * @param hops the number of links that the item has crossed on arrival
     */
    record Frame(Item item, int hops) implements SpanningTreeMessage {}
}
