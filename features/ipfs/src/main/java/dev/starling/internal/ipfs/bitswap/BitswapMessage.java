package dev.starling.internal.ipfs.bitswap;

import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.ipfs.ipld.Blocks;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A Bitswap message. Requests and responses use the same type.
 *
 * @param full whether the entries replace all earlier wants of the sender
 */
public record BitswapMessage(List<Entry> entries, boolean full, List<Payload> blocks, List<Presence> presences) {
    /** The request of a wantlist entry. */
    public enum Kind {
        WANT_BLOCK,
        WANT_HAVE,
        CANCEL
    }

    /**
     * An entry of a wantlist.
     *
     * @param priority higher values are served first
     * @param sendDontHave whether the server should report that it lacks the block
     */
    public record Entry(Cid cid, Kind kind, int priority, boolean sendDontHave) {}

    /** A HAVE or a DONT_HAVE. */
    public record Presence(Cid cid, boolean have) {}

    /** A block with the prefix of its CID. The digest is not transmitted, so a corrupt block looks like one that was not requested. */
    public record Payload(int cidVersion, long codec, long hashFunction, long digestBytes, ByteBuffer data) {
        /** Returns the payload that answers a want for {@code cid}. */
        public static Payload of(Cid cid, ByteBuffer data) {
            return new Payload(
                    cid.version(),
                    cid.codec(),
                    cid.hash().code(),
                    cid.hash().digest().length(),
                    data);
        }

        /** Hashes the block. Returns null if the hash function is not supported. */
        public @Nullable Multihash hash() {
            return Blocks.hash(hashFunction, digestBytes, data);
        }
    }

    /** Returns a message that has only a wantlist. */
    public static BitswapMessage request(List<Entry> entries) {
        return new BitswapMessage(entries, false, List.of(), List.of());
    }

    /** Returns a message that has no wantlist. */
    public static BitswapMessage response(List<Payload> blocks, List<Presence> presences) {
        return new BitswapMessage(List.of(), false, blocks, presences);
    }
}
