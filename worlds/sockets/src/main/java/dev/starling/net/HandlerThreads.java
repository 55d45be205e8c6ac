package dev.starling.net;

import dev.starling.internal.host.problems.Subcode;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * Runs the application code of one peer or world, each task on its own virtual thread. Closing it interrupts the
 * running tasks and rejects new ones.
 */
final class HandlerThreads {
    private final Set<Thread> running = ConcurrentHashMap.newKeySet();
    private final BiConsumer<? super String, ? super Throwable> failed;
    private volatile boolean closed;

    /**
     * Creates an instance.
     *
     * @param failed called with the name and the exception of a task that throws
     */
    HandlerThreads(BiConsumer<? super String, ? super Throwable> failed) {
        this.failed = failed;
    }

    void spawn(String name, Runnable body) {
        Thread handler = Thread.ofVirtual().name(name).unstarted(() -> run(name, body));
        running.add(handler);
        if (closed) {
            running.remove(handler);
            return;
        }
        handler.start();
    }

    private void run(String name, Runnable body) {
        try {
            body.run();
        } catch (Throwable thrown) {
            // Most tasks throw when closing interrupts them, which is expected.
            // The world's waits end before its peers are closed.
            if (!closed && !Subcode.WAIT_AFTER_CLOSE.is(thrown)) {
                failed.accept(name, thrown);
            }
        } finally {
            running.remove(Thread.currentThread());
        }
    }

    /** Interrupts all tasks except the calling one. */
    void close() {
        closed = true;
        for (Thread handler : running) {
            if (!handler.equals(Thread.currentThread())) {
                handler.interrupt();
            }
        }
    }

    int running() {
        return running.size();
    }
}
