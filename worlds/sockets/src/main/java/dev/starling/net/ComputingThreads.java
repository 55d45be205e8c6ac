package dev.starling.net;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The threads that compute for the event loops of a world, at most one for each processor. They start on demand and end when they are idle.
 * They are platform threads, because handlers that occupy all carriers of virtual threads must not stop a loop. The callers bound their tasks.
 */
final class ComputingThreads implements Executor {
    private static final long IDLE_SECONDS = 5;

    private @Nullable ThreadPoolExecutor pool;
    private boolean closed;

    @Override
    public void execute(Runnable task) {
        try {
            pool().execute(task);
        } catch (OutOfMemoryError noThread) {
            throw new RejectedExecutionException(noThread);
        }
    }

    private synchronized ThreadPoolExecutor pool() {
        if (closed) {
            throw new RejectedExecutionException("the world is closed");
        }
        if (pool == null) {
            int processors = Runtime.getRuntime().availableProcessors();
            pool = new ThreadPoolExecutor(
                    processors,
                    processors,
                    IDLE_SECONDS,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().daemon().name("starling-computing-", 1).factory());
            pool.allowCoreThreadTimeOut(true);
        }
        return pool;
    }

    /** Discards the waiting tasks, and waits for the running ones. Call it after the event loops have ended. */
    void close() {
        ThreadPoolExecutor started;
        synchronized (this) {
            closed = true;
            started = pool;
        }
        if (started != null) {
            started.shutdownNow();
            started.close();
        }
    }
}
