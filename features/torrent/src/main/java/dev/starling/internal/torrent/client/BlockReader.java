package dev.starling.internal.torrent.client;

import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.torrent.wire.WireCodec;
import dev.starling.internal.torrent.wire.WireMessage;
import dev.starling.transfer.Store;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads blocks from disk into piece messages. Long runs use a few pooled direct buffers, into which files are read
 * without a copy. Thread-safe.
 */
final class BlockReader {
    /** The maximum number of blocks in one read. */
    static final int BLOCKS_MAX = 64;

    static final int BYTES_MAX = 1 << 20;

    private static final int BUFFER_BYTES = BYTES_MAX + BLOCKS_MAX * WireCodec.DATA_HEAD_BYTES;
    private static final int BUFFERS_MAX = 16;
    /** The minimum size for which a pooled buffer is used. */
    private static final int LONG_BYTES = 32 << 10;

    private final Metainfo torrent;
    private final Store.Part files;
    private final StorageOffsets offsets;
    private final ArrayDeque<ByteBuffer> spare = new ArrayDeque<>();
    private int made;

    BlockReader(Metainfo torrent, Store.Part files, StorageOffsets offsets) {
        this.torrent = torrent;
        this.files = files;
        this.offsets = offsets;
    }

    /**
     * Returns consecutive piece messages. The caller must {@link #release} them.
     *
     * @param blocks contiguous blocks of one piece
     * @param bytes their total length
     * @throws dev.starling.peer.PeerException if they cannot be read
     */
    ByteBuffer messages(List<WireMessage.Block> blocks, int bytes) {
        int heads = blocks.size() * WireCodec.DATA_HEAD_BYTES;
        WireMessage.Block first = blocks.getFirst();
        long position = (long) first.piece() * torrent.pieceBytes() + first.begin();
        // Padding needs the zeros of a new buffer.
        ByteBuffer all = bytes >= LONG_BYTES && !offsets.hasPadding(position, bytes) ? acquire() : null;
        ByteBuffer into = all == null ? ByteBuffer.allocate(heads + bytes) : all.clear();
        offsets.forEachSlice(position, bytes, (at, offset, count) -> files.read(at, into.slice(heads + offset, count)));
        // The data was read behind the space for all headers, and each block now moves forward to follow its own.
        int from = heads;
        for (WireMessage.Block block : blocks) {
            WireCodec.head(into, block);
            into.put(into.position(), into, from, block.length());
            into.position(into.position() + block.length());
            from += block.length();
        }
        return into.flip();
    }

    /** Returns a pooled buffer, or null if all are in use. */
    private synchronized @Nullable ByteBuffer acquire() {
        if (spare.isEmpty() && made < BUFFERS_MAX) {
            made++;
            return ByteBuffer.allocateDirect(BUFFER_BYTES);
        }
        return spare.pollLast();
    }

    /** Returns the action that releases the messages. It does not retain a heap buffer. */
    Runnable release(ByteBuffer messages) {
        return messages.isDirect() ? () -> recycle(messages) : () -> {};
    }

    private synchronized void recycle(ByteBuffer buffer) {
        spare.addLast(buffer);
    }
}
