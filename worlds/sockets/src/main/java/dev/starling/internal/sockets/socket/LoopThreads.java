package dev.starling.internal.sockets.socket;

/** Recognises the threads of all event loops, because a callback of one peer may use another peer. Thread-safe. */
public final class LoopThreads {
    private static final ThreadLocal<Boolean> IS_LOOP = ThreadLocal.withInitial(() -> false);

    private LoopThreads() {}

    /** Returns the body of a thread that runs the given event loop. */
    public static Runnable marking(Runnable loop) {
        return () -> {
            IS_LOOP.set(true);
            loop.run();
        };
    }

    /** Returns whether the calling thread runs an event loop. */
    public static boolean isCurrent() {
        return IS_LOOP.get();
    }
}
