package dev.starling.ipfs;

import dev.starling.encoding.Cid;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.internal.ipfs.unixfs.UnixFsNode;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The traversal of a range of one file. It requests the block with the lowest offset next, accepts blocks in any order, and checks each
 * against the size that its parent claims. Only the links of the nodes on the current path stay in memory.
 */
final class FileWalk {
    /** The limit on the links that wait to be followed. A balanced file of any size stays far below it. */
    private static final int PIECES_MAX = 1 << 18;

    /** A block that has not been read yet, with the range of the file that it and its children hold. */
    record Piece(Cid cid, long offset, long bytes, int depth) {}

    /** Receives the content. */
    interface Sink {
        /** Takes the data of one block, which may extend beyond the range. The piece is null if the block has children or is the root. */
        void accept(long offset, ByteBuffer data, @Nullable Piece leaf);
    }

    private final UnixFs fs;
    private final long from;
    private final long to;
    private final boolean keep;
    private final Sink sink;
    private final NavigableMap<Long, Piece> waiting = new TreeMap<>();
    private int requested;

    /**
     * Creates a traversal of the bytes from {@code from} up to but excluding {@code to}.
     *
     * @param keep whether the leaves go into the cache
     */
    FileWalk(UnixFs fs, long from, long to, boolean keep, Sink sink) {
        this.fs = fs;
        this.from = from;
        this.to = to;
        this.keep = keep;
        this.sink = sink;
    }

    /** Begins with a root that has been fetched. */
    void begin(UnixFsNode.File root) {
        expand(root, 0, 0, null);
    }

    /** Begins with a root that has yet to be requested. */
    void begin(Cid root, long bytes) {
        waiting.put(0L, new Piece(root, 0, bytes, 0));
    }

    boolean isDone() {
        return requested == 0 && waiting.isEmpty();
    }

    /** Returns the block that {@link #requestNext} would request, or null if all known blocks have been requested. */
    @Nullable
    Piece peek() {
        return waiting.isEmpty() ? null : waiting.firstEntry().getValue();
    }

    /** Leaves out the next block, because the caller has its content. */
    void skipNext() {
        fs.countFileBlock((int) waiting.pollFirstEntry().getValue().bytes());
    }

    void requestNext() {
        Piece piece = waiting.pollFirstEntry().getValue();
        requested++;
        // A block that holds more than its own limit is an inner node, which is small and worth keeping.
        fs.session.request(piece.cid(), piece.bytes(), keep || piece.bytes() > Blocks.BYTES_MAX, block -> {
            requested--;
            UnixFsNode.File node = fs.filePart(piece.cid(), block, piece.bytes());
            expand(node, piece.offset(), piece.depth(), node.links().isEmpty() ? piece : null);
        });
    }

    private void expand(UnixFsNode.File node, long offset, int depth, @Nullable Piece leaf) {
        long at = offset + node.data().remaining();
        boolean hasData = at > offset && at > from && offset < to;
        for (int child = 0; child < node.childBytes().length && at < to; child++) {
            long bytes = node.childBytes()[child];
            // An empty child is never fetched, so it cannot hide an endless subtree.
            if (bytes > 0 && at + bytes > from) {
                fs.checkDepth(depth + 1L);
                waiting.put(at, new Piece(node.links().get(child).cid(), at, bytes, depth + 1));
            }
            at += bytes;
        }
        if (waiting.size() > PIECES_MAX) {
            throw UnixFs.tooLarge("the file has more than " + PIECES_MAX
                    + " open links at once (links to blocks that are not fetched yet), which is Starling's limit");
        }
        if (hasData) {
            sink.accept(offset, node.data(), leaf);
        }
    }
}
