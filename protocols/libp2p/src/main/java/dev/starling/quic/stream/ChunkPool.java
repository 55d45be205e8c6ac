package dev.starling.quic.stream;

import java.util.ArrayDeque;

/** Recycles the buffer memory of an endpoint's streams, and counts how much of it is in use. */
public final class ChunkPool {
    static final int CHUNK_BYTES = 8 << 10;

    private static final int FREE_CHUNKS_MAX = 128;

    private final ArrayDeque<byte[]> free = new ArrayDeque<>();
    private final long budgetBytes;
    private long usedBytes;

    /** Creates a pool. Its users enforce the budget. */
    public ChunkPool(long budgetBytes) {
        this.budgetBytes = budgetBytes;
    }

    public long usedBytes() {
        return usedBytes;
    }

    public boolean isOverBudget() {
        return usedBytes > budgetBytes;
    }

    byte[] take() {
        usedBytes += CHUNK_BYTES;
        return free.isEmpty() ? new byte[CHUNK_BYTES] : free.removeLast();
    }

    void recycle(byte[] chunk) {
        usedBytes -= CHUNK_BYTES;
        if (free.size() < FREE_CHUNKS_MAX) {
            free.addLast(chunk);
        }
    }
}
