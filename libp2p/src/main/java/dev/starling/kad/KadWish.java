package dev.starling.kad;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;

/** What somebody wants of a Kademlia network. */
public sealed interface KadWish {
    /** Where a peer can be reached. */
    record FindPeer(PeerId peer) implements KadWish {}

    /** Others are to know that this member has what the multihash names. */
    record Provide(Bytes multihash) implements KadWish {}

    /**
     * Who has what the multihash names.
     *
     * @param enough the most providers to return; the search ends early once two nodes have named each of that many
     */
    record FindProviders(Bytes multihash, int enough) implements KadWish {
        /** No number is enough. */
        static final int ALL = Integer.MAX_VALUE;

        /** Hears everybody around the key, so that those who name false providers cannot end the search. */
        public FindProviders(Bytes multihash) {
            this(multihash, ALL);
        }
    }

    /** A value that the network is to keep. */
    record Put(Bytes key, Bytes value) implements KadWish {}

    /**
     * The value of a key.
     *
     * @param enough so many peers that have the same one, and none a better one, end the search
     */
    record Get(Bytes key, int enough) implements KadWish {}

    /** The members closest to a key. */
    record Closest(Bytes key) implements KadWish {}
}
