package dev.starling.internal.libp2p.yamux;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** A pool of fixed-size chunks for the send buffers of one connection. */
final class YamuxChunkPool {
    static final int BYTES = 4096;

    private static final int SPARE_MAX = 64;

    /** The free chunks, or null until the first one is released. */
    private @Nullable ArrayDeque<byte[]> spare;

    byte[] acquire() {
        byte[] chunk = spare == null ? null : spare.pollFirst();
        return chunk == null ? new byte[BYTES] : chunk;
    }

    void release(byte[] chunk) {
        ArrayDeque<byte[]> pool = spare;
        if (pool == null) {
            pool = new ArrayDeque<>(4);
            spare = pool;
        }
        if (pool.size() < SPARE_MAX) {
            pool.addFirst(chunk);
        }
    }
}
