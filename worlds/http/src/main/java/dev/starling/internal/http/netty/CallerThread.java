package dev.starling.internal.http.netty;

import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.FastThreadLocalThread;

/**
 * Removes the thread-local state that Netty leaves on an application's thread. A pooled thread of a container outlives the application,
 * and that state would retain the application's class loader. Every call that runs Netty's code outside an event loop goes through this class.
 */
public final class CallerThread {
    private CallerThread() {}

    /** Code that uses Netty. */
    public interface Call<T, E extends Exception> {
        T run() throws E;
    }

    /** Runs a call on the current thread. State that existed before is the application's own, and then nothing is removed. */
    public static <T, E extends Exception> T call(Call<T, E> call) throws E {
        boolean wasClean = !(Thread.currentThread() instanceof FastThreadLocalThread) && FastThreadLocal.size() == 0;
        try {
            return call.run();
        } finally {
            if (wasClean) {
                FastThreadLocal.removeAll();
            }
        }
    }

    /** Runs a task like {@link #call}. */
    public static void run(Runnable task) {
        call(() -> {
            task.run();
            return true;
        });
    }
}
