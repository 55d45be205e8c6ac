package dev.starling.kad.wire;

import dev.starling.core.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * A question or its answer (kad-dht/README.md, "RPC messages").
 *
 * @param key what it is about; empty in some answers
 * @param record a value, where one is brought or was found
 * @param closer peers that are closer to the key than the one who tells of them
 * @param providers who has what the key names
 */
public record KadMessage(
        Type type, Bytes key, Optional<KadRecord> record, List<KadPeer> closer, List<KadPeer> providers) {
    /** The kinds, in the order of their numbers on the wire. */
    public enum Type {
        /** Keep this value. The answer repeats the question. */
        PUT_VALUE,
        /** Which value does this key have? */
        GET_VALUE,
        /** The asker has what this multihash names. There is no answer. */
        ADD_PROVIDER,
        /** Who has what this multihash names? */
        GET_PROVIDERS,
        /** Who is close to this peer id? */
        FIND_NODE
    }

    public KadMessage {
        closer = List.copyOf(closer);
        providers = List.copyOf(providers);
    }

    /** A question with nothing but a key. */
    public static KadMessage about(Type type, Bytes key) {
        return new KadMessage(type, key, Optional.empty(), List.of(), List.of());
    }

    /** Asks to keep a value. */
    public static KadMessage put(Bytes key, Bytes value) {
        return new KadMessage(Type.PUT_VALUE, key, Optional.of(new KadRecord(key, value, "")), List.of(), List.of());
    }

    /** Says who has something. */
    public static KadMessage provide(Bytes multihash, KadPeer self) {
        return new KadMessage(Type.ADD_PROVIDER, multihash, Optional.empty(), List.of(), List.of(self));
    }
}
