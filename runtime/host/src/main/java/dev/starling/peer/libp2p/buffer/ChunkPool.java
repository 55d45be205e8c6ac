package dev.starling.peer.libp2p.buffer;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * A process-wide, bounded pool of large byte arrays for stream buffers. A writer takes an array on its own thread, and
 * the connection's event loop returns it. Busy streams therefore create no garbage, and idle streams hold no memory.
 * This class is thread-safe.
 */
public final class ChunkPool {
    /** The length of a chunk. One chunk with a frame header fills a Noise message of the maximum size. */
    public static final int BYTES = 64 << 10;

    /** A process whose readers often lag by a whole window can keep more, which would otherwise become garbage. */
    private static final int SPARE_MAX = Math.max(1, Integer.getInteger("starling.spareChunks", 32));

    private static final BlockingQueue<byte[]> SPARE = new ArrayBlockingQueue<>(SPARE_MAX);

    private ChunkPool() {}

    /** Returns a chunk with arbitrary content. */
    public static byte[] take() {
        byte[] spare = SPARE.poll();
        return spare == null ? new byte[BYTES] : spare;
    }

    /** Returns an unused chunk to the pool. Arrays of any other length are ignored. */
    public static void release(byte[] chunk) {
        if (chunk.length == BYTES) {
            SPARE.offer(chunk);
        }
    }
}
