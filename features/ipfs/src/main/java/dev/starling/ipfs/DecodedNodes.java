package dev.starling.ipfs;

import dev.starling.encoding.Cid;
import dev.starling.internal.ipfs.unixfs.UnixFsNode;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The directories and inner nodes that have been decoded most recently. All reads of a folder's files pass through the same few
 * directories, and decoding their links would be the largest part of a small read. Thread-safe.
 */
final class DecodedNodes {
    /** The total size of the blocks. Their nodes take about four times as much memory. */
    private static final int BYTES_MAX = 2 << 20;
    /** This admits the largest directory that importers do not shard, whose names and CIDs have 256 KiB. */
    private static final int BLOCK_BYTES_MAX = 512 << 10;
    /** A smaller node is decoded about as quickly as it is found here. */
    private static final int LINKS_MIN = 8;

    private record Kept(UnixFsNode node, int blockBytes) {}

    private final SequencedMap<Cid, Kept> nodes = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);
    private int bytes;

    /** Returns the node, which the caller must not change, or null. */
    synchronized @Nullable UnixFsNode get(Cid cid) {
        Kept kept = cid.codec() == Cid.DAG_PB ? nodes.get(cid) : null;
        return kept == null ? null : kept.node;
    }

    /** Keeps the node of a verified block if that is worthwhile. File data is never kept, because it is a view of a larger buffer. */
    void offer(Cid cid, int blockBytes, UnixFsNode node) {
        if (blockBytes > BLOCK_BYTES_MAX || node.links().size() < LINKS_MIN) {
            return;
        }
        if (!(node instanceof UnixFsNode.File file)) {
            keep(cid, new Kept(node, blockBytes));
        } else if (!file.data().hasRemaining()) {
            UnixFsNode bare =
                    new UnixFsNode.File(ByteBuffer.allocate(0), file.links(), file.childBytes(), file.bytes());
            keep(cid, new Kept(bare, blockBytes));
        }
    }

    private synchronized void keep(Cid cid, Kept kept) {
        bytes += nodes.putIfAbsent(cid, kept) == null ? kept.blockBytes : 0;
        while (bytes > BYTES_MAX) {
            bytes -= nodes.pollFirstEntry().getValue().blockBytes;
        }
    }
}
