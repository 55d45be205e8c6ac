package dev.starling.internal.http.websocket;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs writes to blocking sockets, one after the other on one virtual thread, so that a broadcast does not switch threads for each
 * receiver. While writes wait, a further thread is ready to start. It takes them over if the first one blocks or another core is free.
 * Thread-safe.
 */
final class WriteQueue {
    private final Queue<Runnable> writes = new ConcurrentLinkedQueue<>();
    /** Whether a thread has been started that has not looked at the queue yet. */
    private final AtomicBoolean threadReady = new AtomicBoolean();

    void add(Runnable write) {
        writes.add(write);
        keepThreadReady();
    }

    private void keepThreadReady() {
        if (!threadReady.get() && threadReady.compareAndSet(false, true)) {
            Thread.ofVirtual()
                    .name("websocket writer")
                    .inheritInheritableThreadLocals(false)
                    .start(this::drain);
        }
    }

    private void drain() {
        threadReady.set(false);
        for (Runnable write = writes.poll(); write != null; write = writes.poll()) {
            if (!writes.isEmpty()) {
                keepThreadReady();
            }
            write.run();
        }
    }
}
