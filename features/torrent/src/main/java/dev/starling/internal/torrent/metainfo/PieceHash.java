package dev.starling.internal.torrent.metainfo;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import java.util.ArrayList;
import java.util.List;

/**
 * Hashes a piece incrementally: with SHA-1 or, in a version 2 torrent, as the Merkle root of its 16 KiB blocks (BEP
 * 52).
 */
public final class PieceHash {
    private static final int BLOCK_BYTES = 16 << 10;
    private static final int SHA256_BYTES = 32;

    private final Hashes.Running hash;
    /** The number of leaves of the tree, or 0 for SHA-1. */
    private final int width;

    private final List<Bytes> blocks = new ArrayList<>();
    private int filled;

    private PieceHash(Hashes.Running hash, int width) {
        this.hash = hash;
        this.width = width;
    }

    static PieceHash v1() {
        return new PieceHash(Hashes.Running.sha1(), 0);
    }

    /**
     * Returns a version 2 hasher.
     *
     * @param fileBytes the file's size; a file that is shorter than a piece has a smaller tree
     */
    static PieceHash v2(long fileBytes, int pieceBytes) {
        int blocks = (int) Math.ceilDiv(Math.min(fileBytes, pieceBytes), BLOCK_BYTES);
        return new PieceHash(new Hashes.Running(), powerOfTwo(blocks));
    }

    static int powerOfTwo(int atLeast) {
        return atLeast <= 1 ? 1 : Integer.highestOneBit(atLeast - 1) << 1;
    }

    /** Adds the next bytes. */
    public void update(byte[] input, int offset, int length) {
        if (width == 0) {
            hash.update(input, offset, length);
            return;
        }
        int at = offset;
        for (int left = length; left > 0; ) {
            int count = Math.min(left, BLOCK_BYTES - filled);
            hash.update(input, at, count);
            at += count;
            left -= count;
            filled += count;
            if (filled == BLOCK_BYTES) {
                block();
            }
        }
    }

    private void block() {
        blocks.add(hash.digest());
        filled = 0;
    }

    /** Returns the hash. It may be called once. */
    public Bytes end() {
        if (width == 0) {
            return hash.digest();
        }
        if (filled > 0) {
            block();
        }
        return root(blocks, width, Bytes.wrap(new byte[SHA256_BYTES]));
    }

    /**
     * Computes a Merkle root.
     *
     * @param width the number of leaves, a power of two
     * @param filler the hash of the missing leaves
     */
    static Bytes root(List<Bytes> hashes, int width, Bytes filler) {
        List<Bytes> level = new ArrayList<>(hashes);
        Bytes empty = filler;
        for (int places = width; places > 1; places /= 2) {
            if (level.size() % 2 != 0) {
                level.add(empty);
            }
            List<Bytes> above = new ArrayList<>(level.size() / 2);
            for (int i = 0; i < level.size(); i += 2) {
                above.add(parent(level.get(i), level.get(i + 1)));
            }
            level = above;
            empty = parent(empty, empty);
        }
        return level.isEmpty() ? empty : level.getFirst();
    }

    private static Bytes parent(Bytes left, Bytes right) {
        return Bytes.wrap(Hashes.sha256(left.backingArray(), right.backingArray()));
    }

    /** Returns the hash of an absent piece, which pads a file's piece layer. */
    static Bytes padding(int pieceBytes) {
        return root(List.of(), pieceBytes / BLOCK_BYTES, Bytes.wrap(new byte[SHA256_BYTES]));
    }
}
