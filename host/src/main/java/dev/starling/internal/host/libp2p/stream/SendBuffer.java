package dev.starling.internal.host.libp2p.stream;

import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.yamux.MuxInput;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/** The send buffer of a stream, which stores written bytes in pooled chunks. Small writes share a chunk. */
public final class SendBuffer {
    private static final int SMALL_BYTES = 1 << 10;
    /** The space in front of a chunk's data for a frame header. */
    private static final int HEADROOM_BYTES = MuxInput.Write.HEADROOM_BYTES;
    /** With the header and a 16-byte tag, a full chunk is one Noise message of 65,535 bytes. */
    private static final int END_MAX = ChunkPool.BYTES - 17;

    /** The amount of data from which bytes are copied outside the stream's lock. */
    public static final int WHOLE_BYTES = 16 << 10;

    /** A contiguous part of the written data. */
    public static final class Chunk {
        private final int endMax;
        private byte[] data;
        private int end = HEADROOM_BYTES;

        private Chunk(byte[] data, int endMax) {
            this.data = data;
            this.endMax = endMax;
        }

        private static Chunk small() {
            return new Chunk(new byte[HEADROOM_BYTES + SMALL_BYTES], HEADROOM_BYTES + SMALL_BYTES);
        }

        /** Returns a chunk whose array grows with its data, because all streams may write while their event loop is busy. */
        private static Chunk large(int firstBytes) {
            return new Chunk(ChunkPool.take(HEADROOM_BYTES + Math.min(firstBytes, END_MAX)), END_MAX);
        }

        private int fill(byte[] from, int offset, int length) {
            int bytes = Math.min(length, endMax - end);
            data = ChunkPool.grow(data, end, end + bytes);
            System.arraycopy(from, offset, data, end, bytes);
            end += bytes;
            return bytes;
        }

        public int length() {
            return end - HEADROOM_BYTES;
        }

        public ConnectionInput.Write to(long stream) {
            return new ConnectionInput.Write(
                    stream, ByteBuffer.wrap(data, HEADROOM_BYTES, end - HEADROOM_BYTES), HEADROOM_BYTES);
        }
    }

    private final Deque<Chunk> waiting = new ArrayDeque<>(2);

    /** A request that was written before the stream had credit, while a part of it is still waiting for that. */
    private byte @Nullable [] request;

    private int admittedBytes;

    /** Takes over a message that waits for {@link #admitRequest}. */
    public void putRequest(byte[] message) {
        request = message;
    }

    public boolean hasRequest() {
        return request != null;
    }

    /**
     * Appends as much of a waiting request as there is credit for, and returns whether one was waiting.
     *
     * @param credit takes up to a number of bytes of credit, and returns the amount
     */
    public boolean admitRequest(IntUnaryOperator credit) {
        byte[] message = request;
        if (message == null) {
            return false;
        }
        int bytes = credit.applyAsInt(message.length - admittedBytes);
        put(message, admittedBytes, bytes);
        admittedBytes += bytes;
        request = admittedBytes < message.length ? message : null;
        return true;
    }

    /** Appends all the bytes. */
    public void put(byte[] from, int offset, int length) {
        int at = offset + fill(from, offset, length);
        int end = offset + length;
        while (at < end) {
            // More data is likely to follow a full chunk, so use a large chunk and avoid a small frame for the tail of
            // a write.
            boolean small = end - at <= SMALL_BYTES && waiting.isEmpty();
            Chunk chunk = small ? Chunk.small() : Chunk.large(end - at);
            at += chunk.fill(from, at, end - at);
            waiting.addLast(chunk);
        }
    }

    /** Appends as many bytes as fit into the last chunk and returns their number. */
    public int fill(byte[] from, int offset, int length) {
        Chunk last = waiting.peekLast();
        return last == null ? 0 : last.fill(from, offset, length);
    }

    /** Appends a chunk that {@link #copyLargeChunk} has created. */
    public void add(Chunk chunk) {
        waiting.addLast(chunk);
    }

    /**
     * Copies data into a new chunk without accessing any buffer, so no lock is needed.
     *
     * @return the chunk, or null if the data is too small for a chunk of its own
     */
    public static @Nullable Chunk copyLargeChunk(byte[] from, int offset, int length) {
        if (length < WHOLE_BYTES) {
            return null;
        }
        Chunk chunk = Chunk.large(length);
        chunk.fill(from, offset, length);
        return chunk;
    }

    @Nullable
    public Chunk poll() {
        return waiting.pollFirst();
    }

    /** Returns a consumed chunk's array to the pool. */
    public static void recycle(Chunk chunk) {
        ChunkPool.release(chunk.data);
    }

    public long bytes() {
        return waiting.stream().mapToLong(Chunk::length).sum() + (request == null ? 0 : request.length - admittedBytes);
    }

    public void clear() {
        waiting.clear();
        request = null;
    }
}
