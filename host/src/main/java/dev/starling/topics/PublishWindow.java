package dev.starling.topics;

import dev.starling.peer.Pending;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Limits the messages of one topic that are between the application and the neighbours' connections. It is well below the size at
 * which an {@link OutboundStream} drops messages, so a neighbour that reads misses none. This class is thread-safe.
 */
final class PublishWindow {
    static final long BYTES_MAX = 1 << 20;

    /** An estimate of what a message needs beside its content, for its signature and its result. */
    private static final int MESSAGE_BYTES = 512;

    private final Supplier<Pending<Boolean>> pendings;
    private final List<Pending<Boolean>> waiters = new ArrayList<>(0);
    private long bytes;

    PublishWindow(Supplier<Pending<Boolean>> pendings) {
        this.pendings = pendings;
    }

    /** Admits a message unless the window is full. The last one may exceed the limit, so that every size fits. */
    synchronized boolean tryAcquire(int length) {
        if (bytes >= BYTES_MAX) {
            return false;
        }
        bytes += MESSAGE_BYTES + length;
        return true;
    }

    /** Blocks until a message is admitted, and returns false if no other one has left within the timeout. */
    boolean acquire(int length, Duration timeout) {
        while (true) {
            Pending<Boolean> progress;
            synchronized (this) {
                if (tryAcquire(length)) {
                    return true;
                }
                progress = pendings.get();
                waiters.add(progress);
            }
            try {
                if (progress.await(timeout).isEmpty()) {
                    return false;
                }
            } finally {
                forget(progress);
            }
        }
    }

    private synchronized void forget(Pending<Boolean> waiter) {
        waiters.remove(waiter);
    }

    void release(int length) {
        List<Pending<Boolean>> woken;
        synchronized (this) {
            bytes -= MESSAGE_BYTES + length;
            woken = waiters.isEmpty() ? List.of() : List.copyOf(waiters);
        }
        woken.forEach(waiter -> waiter.complete(true));
    }
}
