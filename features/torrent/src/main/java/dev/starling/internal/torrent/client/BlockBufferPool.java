package dev.starling.internal.torrent.client;

import dev.starling.internal.torrent.wire.WireCodec;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A pool of the arrays that carry blocks from connections to the disk. Reuse avoids zeroing and cache misses.
 * Thread-safe.
 */
final class BlockBufferPool {
    /** The bytes of a piece message's body before its block. */
    private static final int HEAD_BYTES = WireCodec.DATA_HEAD_BYTES - Integer.BYTES;

    private final Map<Integer, ArrayDeque<byte[]>> byLength = new HashMap<>();
    private final long keptBytes;

    /**
     * Creates a pool.
     *
     * @param keptBytes the limit on idle bytes for each array length
     */
    BlockBufferPool(long keptBytes) {
        this.keptBytes = keptBytes;
    }

    private @Nullable ArrayDeque<byte[]> spare(int length) {
        int block = length - HEAD_BYTES;
        boolean usual =
                block >= WireCodec.BLOCK_BYTES && block <= WireCodec.LONG_BLOCK_BYTES && Integer.bitCount(block) == 1;
        return usual ? byLength.computeIfAbsent(length, key -> new ArrayDeque<>()) : null;
    }

    /** Returns an array of this length with arbitrary content. */
    synchronized byte[] take(int length) {
        ArrayDeque<byte[]> spare = spare(length);
        return spare == null || spare.isEmpty() ? new byte[length] : spare.removeLast();
    }

    /** Returns an array to the pool. */
    synchronized void release(byte[] array) {
        ArrayDeque<byte[]> spare = spare(array.length);
        if (spare != null && (long) spare.size() * array.length < keptBytes) {
            spare.addLast(array);
        }
    }

    /** Empties the pool when the download is complete. */
    synchronized void clear() {
        byLength.clear();
    }
}
