package dev.starling.ipfs;

import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.internal.ipfs.unixfs.UnixFsNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads one file in order from any position. The read-ahead doubles while reading is sequential, so random access fetches little and a long
 * read fills the link. It shrinks when many readers share the memory budget. Not thread-safe.
 */
final class FileReader {
    private static final long READ_AHEAD_FIRST_BYTES = 256 << 10;
    private static final long READ_AHEAD_MAX_BYTES = 16 << 20;

    private final UnixFs fs;
    private final UnixFsNode.File root;
    private final long end;
    private final long firstReadAhead;
    private final NavigableMap<Long, ByteBuffer> ready = new TreeMap<>();
    private @Nullable FileWalk walk;
    /** The offset from which the current walk can still deliver everything. */
    private long start;

    private long readAhead;
    /** The offset of the last block that has been requested. */
    private long requestedTo;

    private FileReader(UnixFs fs, UnixFsNode.File root, long end, long firstReadAhead) {
        this.fs = fs;
        this.root = root;
        this.end = end;
        this.firstReadAhead = firstReadAhead;
    }

    /** Returns a reader for a caller whose next positions are unknown. */
    static FileReader seekable(UnixFs fs, UnixFsNode.File root) {
        return new FileReader(fs, root, root.bytes(), READ_AHEAD_FIRST_BYTES);
    }

    static void checkRange(long offset, long length) {
        if (offset < 0 || length < 0) {
            throw new IllegalArgumentException(
                    "the offset and the length must not be negative: " + offset + " and " + length);
        }
    }

    /** Writes at most {@code length} bytes of a file to a stream, and returns their number. */
    static long copy(UnixFs fs, UnixFsNode.File root, long offset, long length, OutputStream out) throws IOException {
        long bytes = Math.min(length, Math.max(0, root.bytes() - offset));
        fs.checkBytes(bytes);
        if (bytes > 0 && root.links().isEmpty()) {
            Blocks.write(root.data().slice(root.data().position() + (int) offset, (int) bytes), out);
            return bytes;
        }
        FileReader reader = new FileReader(fs, root, offset + bytes, READ_AHEAD_MAX_BYTES);
        for (long position = offset; position < offset + bytes; ) {
            ByteBuffer data = reader.read(position);
            Blocks.write(data, out);
            position += data.remaining();
        }
        return bytes;
    }

    /** Blocks until the byte at a position below the end is available, and returns it with the rest of its block. */
    ByteBuffer read(long position) {
        FileWalk current = walk;
        if (current == null || position < start || position > start + 2 * readAhead + Blocks.BYTES_MAX) {
            current = restart(position);
        }
        // If this read fails, the next one starts again.
        walk = null;
        ByteBuffer data = find(position);
        while (data == null) {
            requestAhead(current, position);
            fs.session.deliverNext();
            data = find(position);
        }
        requestAhead(current, position);
        fs.session.flush();
        walk = current;
        return data.limit((int) Math.min(data.limit(), end - position));
    }

    private FileWalk restart(long position) {
        fs.session.clear();
        ready.clear();
        start = position;
        requestedTo = position;
        readAhead = firstReadAhead;
        FileWalk fresh = new FileWalk(
                fs, position, end, /* keep= */ true, (offset, data, leaf) -> ready.put(offset, Blocks.compact(data)));
        fresh.begin(root);
        return fresh;
    }

    /** Drops the data before a position, and returns the data at it. */
    private @Nullable ByteBuffer find(long position) {
        for (Map.Entry<Long, ByteBuffer> first = ready.firstEntry(); first != null; first = ready.firstEntry()) {
            long skipped = position - first.getKey();
            ByteBuffer data = first.getValue();
            if (skipped < 0) {
                return null;
            }
            if (skipped < data.remaining()) {
                start = Math.max(start, first.getKey());
                return data.slice(data.position() + (int) skipped, data.remaining() - (int) skipped);
            }
            ready.pollFirstEntry();
            start = Math.max(start, first.getKey() + data.remaining());
            readAhead = Math.min(READ_AHEAD_MAX_BYTES, readAhead + data.remaining());
        }
        return null;
    }

    private void requestAhead(FileWalk current, long position) {
        long allowed = fs.session.readAheadBytes(Math.min(readAhead, end - position), requestedTo - position);
        for (FileWalk.Piece next = current.peek();
                next != null && next.offset() - position < allowed && fs.session.hasRoom();
                next = current.peek()) {
            requestedTo = Math.max(requestedTo, next.offset());
            current.requestNext();
        }
    }
}
