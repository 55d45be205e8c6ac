package dev.starling.internal.libp2p.kad.wire;

import dev.starling.core.Bytes;
import dev.starling.libp2p.KadPeer;
import java.util.List;
import java.util.Optional;

/**
 * A Kademlia request or response (kad-dht/README.md, "RPC messages").
 *
 * @param key the key that the message refers to; empty in some responses
 * @param record the value to store, or the value that was found
 * @param closer the peers closest to the key that the responder knows
 * @param providers the providers of the content that the key identifies
 */
public record KadMessage(
        Type type, Bytes key, Optional<KadRecord> record, List<KadPeer> closer, List<KadPeer> providers) {
    /** The message types, in the order of their numbers on the wire. */
    public enum Type {
        /** Stores a value. The response echoes the request. */
        PUT_VALUE,
        /** Requests the value of a key. */
        GET_VALUE,
        /** Announces the sender as a provider for a multihash. There is no response. */
        ADD_PROVIDER,
        /** Requests the providers for a multihash. */
        GET_PROVIDERS,
        /** Requests the peers closest to a peer id. */
        FIND_NODE
    }

    public KadMessage {
        closer = List.copyOf(closer);
        providers = List.copyOf(providers);
    }

    /** Returns a request that contains only a key. */
    public static KadMessage about(Type type, Bytes key) {
        return new KadMessage(type, key, Optional.empty(), List.of(), List.of());
    }

    /** Returns a PUT_VALUE request. */
    public static KadMessage put(Bytes key, Bytes value) {
        return new KadMessage(Type.PUT_VALUE, key, Optional.of(new KadRecord(key, value, "")), List.of(), List.of());
    }

    /** Returns an ADD_PROVIDER request. */
    public static KadMessage provide(Bytes multihash, KadPeer self) {
        return new KadMessage(Type.ADD_PROVIDER, multihash, Optional.empty(), List.of(), List.of(self));
    }
}
