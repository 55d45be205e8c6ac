package dev.starling.internal.quic;

import dev.starling.internal.quic.stream.ChunkPool;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The limit on the buffers and records of connections. Senders slow down when they use half of it. Beyond it, the connection that holds the
 * most is closed. The endpoints of one thread may share an instance.
 */
public final class MemoryBudget {
    // Received data is read in place, so a write must not reuse its chunks.
    public final ChunkPool sendPool;
    public final ChunkPool receivePool;
    final Set<QuicConnection> holders = new LinkedHashSet<>();

    /** The number of connections that only wait for the end of their closing or draining period. */
    int discarded;

    private final long limitBytes;

    public MemoryBudget(long limitBytes) {
        this.limitBytes = limitBytes;
        sendPool = new ChunkPool(limitBytes / 2);
        receivePool = new ChunkPool(limitBytes);
    }

    public long usedBytes() {
        return sendPool.usedBytes() + receivePool.usedBytes();
    }

    void enforce() {
        while (usedBytes() > limitBytes && !holders.isEmpty()) {
            Collections.max(holders, Comparator.comparingLong(QuicConnection::memoryBytes))
                    .evict();
        }
    }
}
