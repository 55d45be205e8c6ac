package dev.starling.programs.bittorrent;

import dev.starling.bittorrent.Metainfo;
import dev.starling.bittorrent.wire.WireCodec;
import dev.starling.bittorrent.wire.WireMessage;
import dev.starling.transfer.Store;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads blocks from the files, as the messages that give them. Long runs go through a few buffers outside the heap, which a file is read
 * into without a copy, and which are used again. From any thread.
 */
final class BlockReader {
    /** So many blocks and bytes are read together at most. */
    static final int BLOCKS_MAX = 64;

    static final int BYTES_MAX = 1 << 20;

    private static final int BUFFER_BYTES = BYTES_MAX + BLOCKS_MAX * WireCodec.DATA_HEAD_BYTES;
    private static final int BUFFERS_MAX = 16;
    /** Less is not worth one of them. */
    private static final int LONG_BYTES = 32 << 10;

    private final Metainfo torrent;
    private final Store.Part files;
    private final TorrentRow row;
    private final ArrayDeque<ByteBuffer> spare = new ArrayDeque<>();
    private int made;

    BlockReader(Metainfo torrent, Store.Part files, TorrentRow row) {
        this.torrent = torrent;
        this.files = files;
        this.row = row;
    }

    /**
     * The messages, one behind the other; see {@link #release}.
     *
     * @param blocks of one piece, each beginning where the one before ends
     * @param bytes of all of them
     * @throws dev.starling.peer.PeerException where they cannot be read
     */
    ByteBuffer messages(List<WireMessage.Block> blocks, int bytes) {
        int heads = blocks.size() * WireCodec.DATA_HEAD_BYTES;
        WireMessage.Block first = blocks.getFirst();
        long position = (long) first.piece() * torrent.pieceBytes() + first.begin();
        // Padding stays the zeros that a new buffer has.
        ByteBuffer all = bytes >= LONG_BYTES && !row.hasPadding(position, bytes) ? lent() : null;
        ByteBuffer into = all == null ? ByteBuffer.allocate(heads + bytes) : all.clear();
        row.of(position, bytes, (at, offset, count) -> files.read(at, into.slice(heads + offset, count)));
        // Read behind the room for all heads, each block moves forward to its own.
        int from = heads;
        for (WireMessage.Block block : blocks) {
            WireCodec.head(into, block);
            into.put(into.position(), into, from, block.length());
            into.position(into.position() + block.length());
            from += block.length();
        }
        return into.flip();
    }

    /** Null while all are lent. */
    private synchronized @Nullable ByteBuffer lent() {
        if (spare.isEmpty() && made < BUFFERS_MAX) {
            made++;
            return ByteBuffer.allocateDirect(BUFFER_BYTES);
        }
        return spare.pollLast();
    }

    /** What is to be run when nobody needs the messages any more. It keeps none of the heap alive. */
    Runnable release(ByteBuffer messages) {
        return messages.isDirect() ? () -> giveBack(messages) : () -> {};
    }

    private synchronized void giveBack(ByteBuffer buffer) {
        spare.addLast(buffer);
    }
}
