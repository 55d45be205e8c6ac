package dev.starling.internal.host.libp2p.stream;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * A process-wide, bounded pool of byte arrays for stream buffers. A writer takes an array on its own thread, and the
 * connection's event loop returns it. Busy streams therefore create no garbage, and idle streams hold no memory.
 *
 * <p>A stream's credit counts data, so an array must not be much longer than its data. The lengths of the arrays
 * therefore double from one size class to the next. This class is thread-safe.
 */
public final class ChunkPool {
    /** The length of the largest chunk. With a frame header, it fills a Noise message of the maximum size. */
    public static final int BYTES = 64 << 10;

    /** The space beyond a power of two, so that a write of that size fits together with a frame header. */
    private static final int EXTRA_BYTES = 16;

    private static final int SMALLEST_BYTES = 2 << 10;
    /** Up to this length, a new array is cheaper than a pooled one. */
    private static final int UNPOOLED_BYTES_MAX = SMALLEST_BYTES / 2;

    private static final int SMALL_SPARE_MAX = 8;
    /** A process whose readers often lag by a whole window can keep more, which would otherwise become garbage. */
    private static final int SPARE_MAX = Math.max(1, Integer.getInteger("starling.spareChunks", 32));

    private record SizeClass(int bytes, BlockingQueue<byte[]> spare) {}

    private static final SizeClass[] CLASSES = sizeClasses();

    private ChunkPool() {}

    private static SizeClass[] sizeClasses() {
        List<SizeClass> classes = new ArrayList<>();
        for (int bytes = SMALLEST_BYTES; bytes < BYTES; bytes *= 2) {
            classes.add(new SizeClass(bytes + EXTRA_BYTES, new ArrayBlockingQueue<>(SMALL_SPARE_MAX)));
        }
        classes.add(new SizeClass(BYTES, new ArrayBlockingQueue<>(SPARE_MAX)));
        return classes.toArray(new SizeClass[0]);
    }

    /** Returns the smallest size class that holds this many bytes, or else the largest. */
    private static SizeClass classFor(int bytes) {
        int index = CLASSES.length - 1;
        while (index > 0 && CLASSES[index - 1].bytes >= bytes) {
            index--;
        }
        return CLASSES[index];
    }

    /** Returns a chunk of {@link #BYTES} bytes with arbitrary content. */
    public static byte[] take() {
        return take(BYTES);
    }

    /** Returns the smallest chunk that holds this many bytes, or else the largest. Its content is arbitrary. */
    static byte[] take(int bytes) {
        if (bytes <= UNPOOLED_BYTES_MAX) {
            return new byte[bytes];
        }
        SizeClass size = classFor(bytes);
        byte[] spare = size.spare.poll();
        return spare == null ? new byte[size.bytes] : spare;
    }

    /** Returns the chunk if it holds {@code wanted} bytes. Otherwise, replaces it with a larger one that begins with the used bytes. */
    static byte[] grow(byte[] chunk, int used, int wanted) {
        if (wanted <= chunk.length) {
            return chunk;
        }
        byte[] larger = take(Math.max(wanted, chunk.length + chunk.length / 2));
        System.arraycopy(chunk, 0, larger, 0, used);
        release(chunk);
        return larger;
    }

    /** Returns an unused chunk to the pool. Arrays of other lengths are ignored. */
    public static void release(byte[] chunk) {
        SizeClass size = classFor(chunk.length);
        if (chunk.length == size.bytes) {
            size.spare.offer(chunk);
        }
    }
}
