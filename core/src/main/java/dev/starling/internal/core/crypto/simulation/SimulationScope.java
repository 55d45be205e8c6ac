package dev.starling.internal.core.crypto.simulation;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Marks the threads that are running a simulation. Only they use the caches of cryptographic results. */
public final class SimulationScope {
    private static final ThreadLocal<@Nullable Boolean> ACTIVE = new ThreadLocal<>();

    private SimulationScope() {}

    /** Returns whether the calling thread is running a simulation. */
    public static boolean isActive() {
        return ACTIVE.get() != null;
    }

    /** Runs a task within the scope. Threads that the task starts do not inherit the scope. */
    public static <T> T call(Supplier<T> task) {
        Boolean outer = ACTIVE.get();
        ACTIVE.set(true);
        try {
            return task.get();
        } finally {
            ACTIVE.set(outer);
        }
    }

    /** Runs a task without a result like {@link #call}. */
    public static void run(Runnable task) {
        call(() -> {
            task.run();
            return true;
        });
    }
}
