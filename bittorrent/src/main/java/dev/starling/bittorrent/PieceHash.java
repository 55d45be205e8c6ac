package dev.starling.bittorrent;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
import java.util.ArrayList;
import java.util.List;

/**
 * The hash by which a piece is told from a wrong one, made as its bytes come: SHA-1 of all of it or, in a torrent of version 2, the root of a tree over blocks of 16 KiB
 * (BEP 52).
 */
public final class PieceHash {
    private static final int BLOCK_BYTES = 16 << 10;
    private static final int SECOND_BYTES = 32;

    private final Hashes.Running hash;
    /** How many blocks the tree has room for; 0 where there is none. */
    private final int width;

    private final List<Bytes> blocks = new ArrayList<>();
    private int filled;

    private PieceHash(Hashes.Running hash, int width) {
        this.hash = hash;
        this.width = width;
    }

    static PieceHash first() {
        return new PieceHash(Hashes.Running.sha1(), 0);
    }

    /**
     * Of a piece of version 2.
     *
     * @param fileBytes a file that is shorter than a piece has a smaller tree
     */
    static PieceHash second(long fileBytes, int pieceBytes) {
        int blocks = (int) Math.ceilDiv(Math.min(fileBytes, pieceBytes), BLOCK_BYTES);
        return new PieceHash(new Hashes.Running(), powerOfTwo(blocks));
    }

    static int powerOfTwo(int atLeast) {
        return atLeast <= 1 ? 1 : Integer.highestOneBit(atLeast - 1) << 1;
    }

    /** The bytes that follow. */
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
        blocks.add(hash.end());
        filled = 0;
    }

    /** The hash of all of it. Once. */
    public Bytes end() {
        if (width == 0) {
            return hash.end();
        }
        if (filled > 0) {
            block();
        }
        return root(blocks, width, Bytes.wrap(new byte[SECOND_BYTES]));
    }

    /**
     * The root above some hashes.
     *
     * @param width how many places there are: a power of two
     * @param filler stands where there are no more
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
                above.add(above(level.get(i), level.get(i + 1)));
            }
            level = above;
            empty = above(empty, empty);
        }
        return level.isEmpty() ? empty : level.getFirst();
    }

    private static Bytes above(Bytes left, Bytes right) {
        return Bytes.wrap(Hashes.sha256(left.shared(), right.shared()));
    }

    /** What stands for a piece that is not there, above the last pieces of a file. */
    static Bytes nothing(int pieceBytes) {
        return root(List.of(), pieceBytes / BLOCK_BYTES, Bytes.wrap(new byte[SECOND_BYTES]));
    }
}
