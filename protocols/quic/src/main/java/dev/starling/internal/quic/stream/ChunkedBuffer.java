package dev.starling.internal.quic.stream;

import static dev.starling.internal.quic.stream.ChunkPool.CHUNK_BYTES;

import dev.starling.internal.quic.wire.WireWriter;
import java.nio.ByteBuffer;

/**
 * A sliding window of a stream's bytes, addressed by their offsets. Its memory depends on the span of the offsets and not on the
 * number of frames, so tiny or overlapping frames cannot inflate it. Only bytes that have been stored may be read.
 */
final class ChunkedBuffer {
    private final ChunkPool.Account pool;
    private byte[][] ring = new byte[1][];
    private long firstChunk;
    private int chunks;

    ChunkedBuffer(ChunkPool.Account pool) {
        this.pool = pool;
    }

    void put(long offset, ByteBuffer data) {
        for (long at = offset; data.hasRemaining(); ) {
            int count = contiguous(at, data.remaining());
            data.get(allocate(at), within(at), count);
            at += count;
        }
    }

    void put(long offset, byte[] data, int from, int length) {
        for (int done = 0; done < length; ) {
            long at = offset + done;
            int count = contiguous(at, length - done);
            System.arraycopy(data, from + done, allocate(at), within(at), count);
            done += count;
        }
    }

    void copyTo(WireWriter out, long offset, int length) {
        for (long at = offset; at < offset + length; ) {
            int count = contiguous(at, offset + length - at);
            System.arraycopy(ring[slot(at / CHUNK_BYTES)], within(at), out.array(), out.reserve(count), count);
            at += count;
        }
    }

    /** Returns the first part of a range without copying it. */
    ByteBuffer view(long offset, long end) {
        return ByteBuffer.wrap(ring[slot(offset / CHUNK_BYTES)], within(offset), contiguous(offset, end - offset));
    }

    /** Releases the memory before {@code start}, or all of it if no byte remains before {@code end}. */
    void retain(long start, long end) {
        long keptChunk = start / CHUNK_BYTES;
        for (long chunk = firstChunk; chunks > 0 && (chunk < keptChunk || start == end); chunk++) {
            int slot = slot(chunk);
            if (ring[slot] != null) {
                pool.recycle(ring[slot]);
                ring[slot] = null;
                chunks--;
            }
        }
        firstChunk = keptChunk;
    }

    private byte[] allocate(long offset) {
        long chunk = offset / CHUNK_BYTES;
        if (chunk - firstChunk >= ring.length) {
            byte[][] larger = new byte[2 * Integer.highestOneBit(Math.toIntExact(chunk - firstChunk))][];
            for (long moved = firstChunk; moved < firstChunk + ring.length; moved++) {
                larger[(int) moved & (larger.length - 1)] = ring[slot(moved)];
            }
            ring = larger;
        }
        int slot = slot(chunk);
        if (ring[slot] == null) {
            ring[slot] = pool.take();
            chunks++;
        }
        return ring[slot];
    }

    private int slot(long chunk) {
        return (int) chunk & (ring.length - 1);
    }

    private static int within(long offset) {
        return (int) offset & (CHUNK_BYTES - 1);
    }

    private static int contiguous(long offset, long length) {
        return (int) Math.min(length, CHUNK_BYTES - within(offset));
    }
}
