package dev.starling.spaces;

import java.util.concurrent.atomic.AtomicLong;

/** The memory for the commits and acts of all spaces of one peer. This class is thread-safe. */
final class SharedHeap {
    /** The spaces may take this part of the heap. The open documents share a third. */
    private static final int HEAP_PARTS = 4;

    /** Each space may take this part of that in any case, so that a large one cannot stop all others. */
    private static final int GUARANTEED_PARTS = 64;

    /** What one space has taken. That space's lock guards it. */
    final class Share {
        private long bytes;

        void set(long present) {
            used.addAndGet(present - bytes);
            bytes = present;
        }

        long bytesMax() {
            return Math.max(limit / GUARANTEED_PARTS, limit - (used.get() - bytes));
        }
    }

    private final long limit;
    private final AtomicLong used = new AtomicLong();

    SharedHeap(long heapBytes) {
        limit = heapBytes / HEAP_PARTS;
    }
}
