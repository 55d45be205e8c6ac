package dev.starling.internal.spaces.files;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.Sha256;
import dev.starling.internal.spaces.feeds.Pin;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The binary tree over a file's sealed chunks. A node without a sibling is paired with zeros, so all proofs of a file have the same length. */
public final class HashTree {
    static final int HASH_BYTES = Sha256.BYTES;

    private static final byte[] LEAF = {0};
    private static final byte[] NODE = {1};
    private static final Bytes ID_PREFIX = Bytes.utf8("starling-space-file:");

    /** Takes the sealed chunks in their order. */
    public static final class Builder {
        private final ByteArrayOutputStream leaves = new ByteArrayOutputStream();

        public void add(byte[] sealed) {
            leaves.writeBytes(leafOf(sealed));
        }

        public HashTree build() {
            return new HashTree(leaves.toByteArray());
        }
    }

    /** The concatenated hashes of each level, from the leaves to the root. */
    private final List<byte[]> levels = new ArrayList<>();

    private HashTree(byte[] leaves) {
        levels.add(leaves);
        for (byte[] level = leaves; level.length > HASH_BYTES; level = levels.getLast()) {
            ByteArrayOutputStream parents = new ByteArrayOutputStream(level.length / 2 + HASH_BYTES);
            for (int left = 0; left < level.length / HASH_BYTES; left += 2) {
                parents.writeBytes(Hashes.sha256(NODE, hashAt(level, left), hashAt(level, left + 1)));
            }
            levels.add(parents.toByteArray());
        }
    }

    /** @param size the length of the plain text */
    public Pin pin(long size) {
        return pinOf(levels.getLast(), size);
    }

    /** Returns the siblings on the path from a chunk to the root. */
    public byte[] proof(int chunk) {
        ByteBuffer proof = ByteBuffer.allocate((levels.size() - 1) * HASH_BYTES);
        for (int level = 0; proof.hasRemaining(); level++) {
            proof.put(hashAt(levels.get(level), (chunk >> level) ^ 1));
        }
        return proof.array();
    }

    /** Returns whether these bytes are that chunk of the file. It needs no key. */
    public static boolean verifies(Layout file, int chunk, byte[] sealed, byte[] proof) {
        if (chunk < 0
                || chunk >= file.chunks()
                || sealed.length != file.sealedBytes(chunk)
                || proof.length != file.proofBytes()) {
            return false;
        }
        byte[] hash = leafOf(sealed);
        for (int level = 0; level < proof.length / HASH_BYTES; level++) {
            byte[] sibling = hashAt(proof, level);
            hash = ((chunk >> level) & 1) == 0
                    ? Hashes.sha256(NODE, hash, sibling)
                    : Hashes.sha256(NODE, sibling, hash);
        }
        return pinOf(hash, file.pin().size()).equals(file.pin());
    }

    static int depthOf(int chunks) {
        return Integer.SIZE - Integer.numberOfLeadingZeros(chunks - 1);
    }

    private static byte[] leafOf(byte[] sealed) {
        Hashes.Running hash = new Hashes.Running();
        hash.update(LEAF, 0, LEAF.length);
        hash.update(sealed, 0, sealed.length);
        return hash.digest().backingArray();
    }

    /** Returns zeros for the index that follows the last hash. */
    private static byte[] hashAt(byte[] hashes, int index) {
        return Arrays.copyOfRange(hashes, index * HASH_BYTES, (index + 1) * HASH_BYTES);
    }

    private static Pin pinOf(byte[] root, long size) {
        byte[] length = ByteBuffer.allocate(Long.BYTES).putLong(size).array();
        return new Pin(Bytes.wrap(Hashes.sha256(ID_PREFIX.backingArray(), length, root)), size);
    }
}
