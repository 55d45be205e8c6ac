package dev.starling.programs.bittorrent;

import dev.starling.bittorrent.wire.WireCodec;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The arrays in which blocks go from the connections to the disk, used again: a new one is cleared first, and is in no cache of the
 * processor. From any thread.
 */
final class BlockArrays {
    /** What the body of a message has beside its block. */
    private static final int HEAD_BYTES = WireCodec.DATA_HEAD_BYTES - Integer.BYTES;

    private final ArrayDeque<byte[]> usual = new ArrayDeque<>();
    private final ArrayDeque<byte[]> longer = new ArrayDeque<>();
    private final long keptBytes;

    /** @param keptBytes so much of each length is kept at most while nobody needs it */
    BlockArrays(long keptBytes) {
        this.keptBytes = keptBytes;
    }

    private @Nullable ArrayDeque<byte[]> spare(int length) {
        return switch (length - HEAD_BYTES) {
            case WireCodec.BLOCK_BYTES -> usual;
            case WireCodec.LONG_BLOCK_BYTES -> longer;
            default -> null;
        };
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
        usual.clear();
        longer.clear();
    }
}
