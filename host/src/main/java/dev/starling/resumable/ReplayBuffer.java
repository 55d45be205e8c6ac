package dev.starling.resumable;

import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.libp2p.stream.ChunkPool;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The bytes that an application has written and the other side has not acknowledged. Beyond a small guaranteed size, they need a lease,
 * so that many waiting streams cannot fill the heap. An empty buffer holds no memory. Guarded by the stream's lock.
 */
final class ReplayBuffer {
    static final int GUARANTEED_BYTES = 32 << 10;

    private static final int CHUNK_BYTES_MIN = 512;

    /** The lease changes in these steps, so that most writes do not take the budget's lock. */
    private static final int LEASE_STEP_BYTES = 64 << 10;

    private final ByteBudget budget;
    private final ByteBudget.Lease lease;
    private final Deque<byte[]> chunks = new ArrayDeque<>(2);
    /** The stream offset of the first chunk's first byte. */
    private long base;

    private long start;
    private long end;
    /** The unused bytes of the last chunk. */
    private int free;

    private boolean refused;

    ReplayBuffer(ByteBudget budget) {
        this.budget = budget;
        lease = budget.lease();
    }

    int size() {
        return (int) (end - start);
    }

    /** Returns the number of bytes that have ever been appended. */
    long end() {
        return end;
    }

    /** Returns false while a writer should wait, because the budget has refused it and the guaranteed part is more than half full. */
    boolean hasRoom() {
        return !refused || size() <= GUARANTEED_BYTES / 2;
    }

    /** Appends as many of the bytes as the budget allows, and returns their number. */
    int append(byte[] from, int offset, int length) {
        long wanted = leaseFor(size() + length);
        // Waiting streams keep their leases, so they leave half of the budget to the copy buffers of active ones.
        refused = wanted > lease.bytes() && (budget.isScarce() || !lease.resize(wanted));
        int total = refused ? (int) Math.min(length, GUARANTEED_BYTES + lease.bytes() - size()) : length;
        for (int done = 0; done < total; ) {
            if (free == 0) {
                chunks.addLast(newChunk(Math.max(total - done, size())));
                free = chunks.getLast().length;
            }
            byte[] last = chunks.getLast();
            int bytes = Math.min(total - done, free);
            System.arraycopy(from, offset + done, last, last.length - free, bytes);
            free -= bytes;
            done += bytes;
            end += bytes;
        }
        return total;
    }

    private static long leaseFor(int bytes) {
        return (long) Math.ceilDiv(Math.max(0, bytes - GUARANTEED_BYTES), LEASE_STEP_BYTES) * LEASE_STEP_BYTES;
    }

    private static byte[] newChunk(int wanted) {
        int bytes = Integer.highestOneBit(Math.clamp(wanted, CHUNK_BYTES_MIN, ChunkPool.BYTES) * 2 - 1);
        return bytes == ChunkPool.BYTES ? ChunkPool.take() : new byte[bytes];
    }

    /** Copies a range of the stream, which must be in this buffer. */
    void copy(long offset, int length, ByteBuffer into) {
        long skip = offset - base;
        int left = length;
        for (byte[] chunk : chunks) {
            if (skip < chunk.length) {
                int bytes = (int) Math.min(left, chunk.length - skip);
                into.put(chunk, (int) skip, bytes);
                left -= bytes;
                if (left == 0) {
                    return;
                }
            }
            skip = Math.max(0, skip - chunk.length);
        }
        throw new IllegalStateException(length + " bytes at " + offset + " are not between " + start + " and " + end);
    }

    /** Discards the bytes below a stream offset. */
    void release(long offset) {
        start = Math.max(start, offset);
        while (!chunks.isEmpty() && (start == end || base + chunks.getFirst().length <= start)) {
            byte[] chunk = chunks.removeFirst();
            base += chunk.length;
            ChunkPool.release(chunk);
        }
        if (chunks.isEmpty()) {
            base = end;
            free = 0;
        }
        lease.resize(leaseFor(size()));
    }
}
