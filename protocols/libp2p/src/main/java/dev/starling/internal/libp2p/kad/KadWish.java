package dev.starling.internal.libp2p.kad;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;

/** A DHT command: an operation that the application requests from a Kademlia network. */
public sealed interface KadWish {
    /** Finds the addresses of a peer. */
    record FindPeer(PeerId peer) implements KadWish {}

    /** Announces this node as a provider of the content with the given multihash. */
    record Provide(Bytes multihash) implements KadWish {}

    /**
     * Finds the providers of the content with the given multihash.
     *
     * @param enough the maximum number of providers to return; the search ends early once two nodes have named each of
     *     that many
     */
    record FindProviders(Bytes multihash, int enough) implements KadWish {
        /** The value of {@code enough} that means no limit. */
        static final int ALL = Integer.MAX_VALUE;

        /**
         * Creates a search that queries all nodes around the key, so that nodes that name false providers cannot end it
         * early.
         */
        public FindProviders(Bytes multihash) {
            this(multihash, ALL);
        }
    }

    /** Stores a value in the network. */
    record Put(Bytes key, Bytes value) implements KadWish {}

    /**
     * Retrieves the value of a key.
     *
     * @param enough the quorum: the search ends once this many peers have returned the best value found so far
     */
    record Get(Bytes key, int enough) implements KadWish {}

    /** Finds the nodes closest to a key. */
    record Closest(Bytes key) implements KadWish {}
}
