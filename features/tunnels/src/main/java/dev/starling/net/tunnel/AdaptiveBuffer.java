package dev.starling.net.tunnel;

import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;

/**
 * A copy buffer that is large during a bulk transfer and small otherwise, because each idle connection holds two. The
 * process has a limited number of large ones, so memory stays bounded however many connections fall idle in mid-transfer.
 */
final class AdaptiveBuffer implements AutoCloseable {
    private static final ByteBudget BUDGET = HeapBudgets.PROCESS.get(HeapBudgets.Use.BUFFERS);
    private static final int SMALL_BYTES = 2 << 10;
    private static final int MEDIUM_BYTES = 32 << 10;
    private static final int LARGE_BYTES = 1 << 20;
    private static final int LARGE_MAX = Math.clamp(BUDGET.limitBytes() / 2 / LARGE_BYTES, 1, 32);
    /** The number of consecutive short reads after which a bulk transfer counts as over. */
    private static final int SHORT_READS_MAX = 2;

    private static final Semaphore LARGE_PERMITS = new Semaphore(LARGE_MAX);
    private static final Queue<byte[]> SPARE = new ConcurrentLinkedQueue<>();

    private final byte[] small = new byte[SMALL_BYTES];
    private final ByteBudget.Lease lease = BUDGET.lease();
    private byte[] bytes = small;
    private int shortReads;

    byte[] bytes() {
        return bytes;
    }

    /** Adapts the size to the last read, whose data must have been consumed. */
    void used(int count) {
        if (bytes.length == LARGE_BYTES) {
            shortReads = count < MEDIUM_BYTES ? shortReads + 1 : 0;
            if (shortReads >= SHORT_READS_MAX) {
                close();
            }
        } else if (count < bytes.length) {
            close();
        } else if (bytes.length == SMALL_BYTES) {
            bytes = lease.resize(MEDIUM_BYTES) ? new byte[MEDIUM_BYTES] : small;
        } else if (!BUDGET.isScarce() && LARGE_PERMITS.tryAcquire()) {
            byte[] spare = SPARE.poll();
            bytes = spare == null ? new byte[LARGE_BYTES] : spare;
            shortReads = 0;
        }
    }

    /** Returns to the small buffer. */
    @Override
    public void close() {
        if (bytes.length == LARGE_BYTES) {
            SPARE.add(bytes);
            LARGE_PERMITS.release();
        }
        lease.resize(0);
        bytes = small;
    }
}
