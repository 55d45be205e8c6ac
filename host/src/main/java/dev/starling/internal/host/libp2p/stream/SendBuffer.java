package dev.starling.internal.host.libp2p.stream;

import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.yamux.MuxInput;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The written bytes of a stream that have not been passed to the multiplexer, whether an application or a state machine has written them.
 * They are stored in chunks that the multiplexer can frame in place. Small writes share a chunk, and an empty buffer holds none.
 */
public final class SendBuffer {
    /** The space in front of a chunk's data for a frame header. */
    private static final int HEADROOM_BYTES = MuxInput.Write.HEADROOM_BYTES;
    /** With the header and a 16-byte tag, a full chunk is one Noise message of 65,535 bytes. */
    private static final int END_MAX = ChunkPool.BYTES - 17;

    /** The amount of data from which bytes are copied outside the stream's lock. */
    public static final int WHOLE_BYTES = 16 << 10;

    /** A contiguous part of the written data. Its array grows with the data, because all streams may write while their event loop is busy. */
    public static final class Chunk {
        private byte[] data;
        private int start = HEADROOM_BYTES;
        private int end = HEADROOM_BYTES;

        /** Copies as many of the bytes as fit. */
        private Chunk(ByteBuffer from) {
            data = ChunkPool.take(HEADROOM_BYTES + Math.min(from.remaining(), END_MAX));
            fill(from);
        }

        private int fill(ByteBuffer from) {
            int bytes = Math.min(from.remaining(), END_MAX - end);
            data = ChunkPool.grow(data, end, end + bytes);
            from.get(data, end, bytes);
            end += bytes;
            return bytes;
        }

        public int length() {
            return end - start;
        }

        public ConnectionInput.Write to(long stream) {
            return new ConnectionInput.Write(stream, ByteBuffer.wrap(data, start, length()), HEADROOM_BYTES);
        }

        /** Returns the array to the pool, after the multiplexer has consumed the data. */
        public void release() {
            ChunkPool.release(data);
        }
    }

    private final Deque<Chunk> chunks = new ArrayDeque<>(2);
    private int size;

    public int size() {
        return size;
    }

    /** Appends all the bytes. */
    public void put(ByteBuffer data) {
        fill(data);
        while (data.hasRemaining()) {
            add(new Chunk(data));
        }
    }

    /** Appends as many bytes as fit into the last chunk. */
    public void fill(ByteBuffer data) {
        Chunk last = chunks.peekLast();
        size += last == null ? 0 : last.fill(data);
    }

    /** Appends a chunk that {@link #copyLargeChunk} has created. */
    public void add(Chunk chunk) {
        chunks.addLast(chunk);
        size += chunk.length();
    }

    /**
     * Copies data into a new chunk without accessing any buffer, so no lock is needed.
     *
     * @return the chunk, or null if the remaining data is too small for a chunk of its own
     */
    public static @Nullable Chunk copyLargeChunk(ByteBuffer data) {
        return data.remaining() < WHOLE_BYTES ? null : new Chunk(data);
    }

    /** Removes and returns the first chunk, or a copy of its beginning if it exceeds the credit. Returns null without data or credit. */
    public @Nullable Chunk poll(int creditBytes) {
        Chunk first = chunks.peekFirst();
        if (first == null || creditBytes <= 0) {
            return null;
        }
        if (first.length() <= creditBytes) {
            size -= first.length();
            return chunks.removeFirst();
        }
        Chunk beginning = new Chunk(ByteBuffer.wrap(first.data, first.start, creditBytes));
        first.start += creditBytes;
        size -= creditBytes;
        return beginning;
    }

    public void clear() {
        chunks.clear();
        size = 0;
    }
}
