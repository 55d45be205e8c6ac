package dev.starling.programs.bittorrent;

import dev.starling.bittorrent.wire.WireCodec;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The arrays in which blocks go from the connections to the disk, used again: a new one is cleared first, and is in no cache of the
 * processor. From any thread.
 */
final class BlockArrays {
    /** What the body of a message has beside its block. */
    private static final int HEAD_BYTES = WireCodec.DATA_HEAD_BYTES - Integer.BYTES;

    private final Map<Integer, ArrayDeque<byte[]>> byLength = new HashMap<>();
    private final long keptBytes;

    /** @param keptBytes so much of each length is kept at most while nobody needs it */
    BlockArrays(long keptBytes) {
        this.keptBytes = keptBytes;
    }

    private @Nullable ArrayDeque<byte[]> spare(int length) {
        int block = length - HEAD_BYTES;
        boolean usual =
                block >= WireCodec.BLOCK_BYTES && block <= WireCodec.LONG_BLOCK_BYTES && Integer.bitCount(block) == 1;
        return usual ? byLength.computeIfAbsent(length, _ -> new ArrayDeque<>()) : null;
    }

    /** One of this length, with any content. */
    synchronized byte[] take(int length) {
        ArrayDeque<byte[]> spare = spare(length);
        return spare == null || spare.isEmpty() ? new byte[length] : spare.removeLast();
    }

    /** Nobody uses it any more. */
    synchronized void giveBack(byte[] array) {
        ArrayDeque<byte[]> spare = spare(array.length);
        if (spare != null && (long) spare.size() * array.length < keptBytes) {
            spare.addLast(array);
        }
    }

    /** No more blocks will come. */
    synchronized void clear() {
        byLength.clear();
    }
}
