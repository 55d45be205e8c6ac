package dev.starling.internal.http.netty;

import io.netty.buffer.PooledByteBufAllocator;

/** The buffer pool of the process. Its chunks outlive worlds. */
public final class SocketBuffers {
    /** The number of threads that can allocate without contention, which is the default number of event loops. */
    public static final int ARENAS = Math.min(Runtime.getRuntime().availableProcessors(), 8);

    private SocketBuffers() {}

    /** Returns the allocator for socket buffers, which is pooled whatever Netty's default is. */
    public static PooledByteBufAllocator pool() {
        return Pool.BUFFERS;
    }

    /** Defers the creation of the pool until its first use. */
    private static final class Pool {
        private static final int PAGE_BYTES = 8192;
        /** Chunks of 512 KiB instead of 4 MiB, so that all arenas fit into the 10 MiB of direct memory that buildpacks allow. */
        private static final int SMALL_ORDER = 6;

        /** No heap arenas: sockets need direct buffers, and nothing else is allocated here. */
        private static final PooledByteBufAllocator BUFFERS = new PooledByteBufAllocator(
                true,
                0,
                ARENAS,
                PAGE_BYTES,
                // Netty lowers its default number of arenas until their chunks fit into the JVM's limit.
                PooledByteBufAllocator.defaultNumDirectArena() < ARENAS
                        ? Math.min(SMALL_ORDER, PooledByteBufAllocator.defaultMaxOrder())
                        : PooledByteBufAllocator.defaultMaxOrder(),
                PooledByteBufAllocator.defaultSmallCacheSize(),
                PooledByteBufAllocator.defaultNormalCacheSize(),
                false);
    }
}
