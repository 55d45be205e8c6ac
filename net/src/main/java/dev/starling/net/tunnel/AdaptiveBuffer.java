package dev.starling.net.tunnel;

/** A copy buffer that is large during a bulk transfer and small otherwise, because each idle connection holds two. */
final class AdaptiveBuffer {
    private static final int SMALL_BYTES = 2 << 10;
    private static final int LARGE_BYTES = 256 << 10;
    private static final int GROWTH = 4;
    /** The number of consecutive small reads after which the buffer shrinks. */
    private static final int SMALL_READS_MAX = 2;

    private byte[] bytes = new byte[SMALL_BYTES];
    private int smallReads;

    byte[] bytes() {
        return bytes;
    }

    /** Adapts the size to the last read, whose data must have been consumed. */
    void used(int count) {
        smallReads = count < SMALL_BYTES ? smallReads + 1 : 0;
        if (count == bytes.length && count < LARGE_BYTES) {
            bytes = new byte[Math.min(LARGE_BYTES, count * GROWTH)];
        } else if (smallReads >= SMALL_READS_MAX && bytes.length > SMALL_BYTES) {
            bytes = new byte[SMALL_BYTES];
        }
    }
}
