package dev.starling.net.tcp;

import dev.starling.internal.http.netty.SocketBuffers;
import io.netty.buffer.PoolArenaMetric;
import io.netty.buffer.PooledByteBufAllocator;

/** What the sockets' buffers amount to; here, because the pool is nobody else's business. */
public final class BuffersInUse {
    private BuffersInUse() {}

    /** Returns the direct memory that is allocated and not released, excluding thread caches. */
    public static long bytes() {
        return SocketBuffers.pool().pinnedDirectMemory();
    }

    /** Bytes that the pool has from the system. */
    public static long poolBytes() {
        PooledByteBufAllocator pool = SocketBuffers.pool();
        return pool.metric().usedDirectMemory() + pool.metric().usedHeapMemory();
    }

    /** Buffers ever handed out by the pool's arenas. */
    public static long allocations() {
        return SocketBuffers.pool().metric().directArenas().stream()
                .mapToLong(PoolArenaMetric::numAllocations)
                .sum();
    }
}
