package dev.starling.overlay.membership.hyparview;

/** A message between HyParView peers. */
public sealed interface HyParViewMessage {
    /** The sender's request to join. */
    record Join() implements HyParViewMessage {}

    /**
     * A random walk that finds a neighbour for a peer.
     *
     * @param peer the peer that needs a neighbour
     * @param ttl the number of remaining steps
     */
    record ForwardJoin(int peer, int ttl) implements HyParViewMessage {}

    /**
     * A request to be added to the receiver's active view.
     *
     * @param high whether the request has high priority and must be accepted even if the view is full
     */
    record Neighbor(boolean high) implements HyParViewMessage {}

    /** The response to a JOIN or NEIGHBOR. */
    record NeighborReply(boolean accepted) implements HyParViewMessage {}

    /**
     * The sender has removed the receiver from its active view.
     *
     * @param leaving whether the sender is leaving permanently
     */
    record Disconnect(boolean leaving) implements HyParViewMessage {}

    /**
     * A shuffle request, which travels on a random walk and offers peers in exchange for others.
     *
     * @param origin the peer that receives the reply
     * @param ttl the number of remaining steps
     * @param peers the offered peers; the message owns the array, and it must not be modified
     */
    record Shuffle(int origin, int ttl, int[] peers) implements HyParViewMessage {}

    /**
     * The response to a shuffle.
     *
     * @param peers the peers given in exchange; the message owns the array, and it must not be modified
     */
    record ShuffleReply(int[] peers) implements HyParViewMessage {}

    /** A keep-alive, which also shows that the sender has the receiver in its active view. */
    record KeepAlive() implements HyParViewMessage {}
}
