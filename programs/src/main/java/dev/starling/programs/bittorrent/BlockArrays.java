package dev.starling.programs.bittorrent;

import dev.starling.bittorrent.wire.WireCodec;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The arrays in which blocks go from the connections to the disk, used again: a new one is cleared first, and is in no cache of the
 * processor. From any thread.
 */
final class BlockArrays {
    /** The body of a message with a block of the usual length. */
    static final int BYTES = WireCodec.DATA_HEAD_BYTES - Integer.BYTES + (16 << 10);

    private final ArrayDeque<byte[]> spare = new ArrayDeque<>();
    private final int spareMax;

    /** @param keptBytes so much is kept at most while nobody needs it */
    BlockArrays(long keptBytes) {
        spareMax = (int) (keptBytes / BYTES);
    }

    /** One of this length, with any content. */
    byte[] take(int length) {
        byte[] kept = length == BYTES ? last() : null;
        return kept == null ? new byte[length] : kept;
    }

    private synchronized byte @Nullable [] last() {
        return spare.pollLast();
    }

    /** Nobody uses it any more. */
    synchronized void giveBack(byte[] array) {
        if (array.length == BYTES && spare.size() < spareMax) {
            spare.addLast(array);
        }
    }

    /** No more blocks will come. */
    synchronized void clear() {
        spare.clear();
    }
}
