package dev.starling.ipfs;

import dev.starling.encoding.Cid;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.ipfs.unixfs.UnixFsNode;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The directories and inner nodes that have been decoded most recently. All requests for a site's files pass through the same few
 * directories, and decoding their links would be the largest part of a small response. Thread-safe.
 */
final class DecodedNodes {
    private static final int NODES_MAX = 32;
    /** This admits the 1,024 links of a file's inner node in the profile unixfs-v1-2025. */
    private static final int BLOCK_BYTES_MAX = 64 << 10;
    /** A smaller node is decoded about as quickly as it is found here. */
    private static final int LINKS_MIN = 8;

    private final Map<Cid, UnixFsNode> nodes = Collections.synchronizedMap(BoundedMap.lru(NODES_MAX));

    /** Returns the node, which the caller must not change, or null. */
    @Nullable
    UnixFsNode get(Cid cid) {
        return cid.codec() == Cid.DAG_PB ? nodes.get(cid) : null;
    }

    /** Keeps the node of a verified block if that is worthwhile. File data is never kept, because it is a view of a larger buffer. */
    void offer(Cid cid, int blockBytes, UnixFsNode node) {
        if (blockBytes > BLOCK_BYTES_MAX || node.links().size() < LINKS_MIN) {
            return;
        }
        if (!(node instanceof UnixFsNode.File file)) {
            nodes.put(cid, node);
        } else if (!file.data().hasRemaining()) {
            nodes.put(cid, new UnixFsNode.File(ByteBuffer.allocate(0), file.links(), file.childBytes(), file.bytes()));
        }
    }
}
