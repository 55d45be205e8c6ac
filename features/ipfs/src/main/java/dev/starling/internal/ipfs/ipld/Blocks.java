package dev.starling.internal.ipfs.ipld;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multihash;
import dev.starling.internal.core.crypto.Hashes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Hashes and verifies blocks. All methods are thread-safe. */
public final class Blocks {
    /** The largest block that Bitswap carries (Bitswap specification, Block Sizes). */
    public static final int BYTES_MAX = 2 << 20;

    /** Shorter digests do not resist collisions, and Kubo refuses them too. */
    private static final int DIGEST_BYTES_MIN = 20;

    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);
    private static final Multihash EMPTY_SHA2_256 = sha256(EMPTY);

    private Blocks() {}

    /** Returns the SHA-256 multihash of a block. */
    @SuppressWarnings("ByteBufferBackingArray") // The array's offset is taken into account.
    public static Multihash sha256(ByteBuffer block) {
        Hashes.Running hasher = new Hashes.Running();
        hasher.update(block.array(), block.arrayOffset() + block.position(), block.remaining());
        return Multihash.sha2_256(hasher.digest());
    }

    /** Returns whether blocks can be verified with this hash function and digest length. */
    public static boolean isSupported(long code, long digestBytes) {
        int fullBytes = code == Multihash.SHA2_512 ? 64 : 32;
        return (code == Multihash.SHA2_256 || code == Multihash.SHA2_512 || code == Multihash.BLAKE2B_256)
                && digestBytes >= DIGEST_BYTES_MIN
                && digestBytes <= fullBytes;
    }

    /** Returns the multihash of a block, or null if the hash function or the digest length is not supported. */
    public static @Nullable Multihash hash(long code, long digestBytes, ByteBuffer block) {
        if (!isSupported(code, digestBytes)) {
            return null;
        }
        Bytes digest = code == Multihash.SHA2_256
                ? sha256(block).digest()
                : Bytes.wrap(code == Multihash.SHA2_512 ? Hashes.sha512(copy(block)) : Hashes.blake2b(32, copy(block)));
        return new Multihash(code, digest.slice(0, (int) digestBytes));
    }

    /** Returns whether a block has the given hash. */
    public static boolean matches(Multihash expected, ByteBuffer block) {
        return expected.code() == Multihash.IDENTITY
                ? block.equals(ByteBuffer.wrap(expected.digest().backingArray()))
                : expected.equals(hash(expected.code(), expected.digest().length(), block));
    }

    /**
     * Returns the block that the hash itself determines, or null. That is the content of an identity hash, and the empty block, for which
     * Kubo answers DONT_HAVE although it has it.
     */
    public static @Nullable ByteBuffer implied(Multihash hash) {
        if (hash.code() == Multihash.IDENTITY) {
            return ByteBuffer.wrap(hash.digest().toArray());
        }
        // This method is called for every block, so the usual hash is not computed again.
        boolean usual = hash.code() == Multihash.SHA2_256
                && hash.digest().length() == EMPTY_SHA2_256.digest().length();
        return (usual ? hash.equals(EMPTY_SHA2_256) : matches(hash, EMPTY)) ? ByteBuffer.allocate(0) : null;
    }

    /** Returns the remaining bytes in a new array. */
    public static byte[] copy(ByteBuffer block) {
        byte[] bytes = new byte[block.remaining()];
        block.get(block.position(), bytes);
        return bytes;
    }

    /** Returns the same bytes in a buffer that does not keep a much larger array alive. */
    @SuppressWarnings("ByteBufferBackingArray") // Only the length is read.
    public static ByteBuffer compact(ByteBuffer view) {
        return view.array().length - view.remaining() > view.remaining() / 8 + 64 ? ByteBuffer.wrap(copy(view)) : view;
    }

    /** Writes the remaining bytes to a stream without copying them. */
    @SuppressWarnings("ByteBufferBackingArray") // The array's offset is taken into account.
    public static void write(ByteBuffer block, OutputStream out) throws IOException {
        out.write(block.array(), block.arrayOffset() + block.position(), block.remaining());
    }
}
