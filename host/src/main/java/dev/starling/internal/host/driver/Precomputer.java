package dev.starling.internal.host.driver;

import dev.starling.internal.core.util.Precomputation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Moves the signatures of an event loop's backlog to the world's computing threads (docs/adr/0003). It delegates only full batches, because
 * two changes of thread take longer than a few signatures. The loop computes the rest when it reaches them.
 *
 * <p>The owner keeps the precomputations in its own bounded queue, and stops at the first that is delegated, which preserves their order.
 * This class is confined to the loop.
 */
public final class Precomputer {
    /** The cost of a full batch, in signatures of short messages. */
    public static final int BATCH = 8;

    /** Hashing this many bytes costs about as much as the curve arithmetic of a signature. */
    private static final int BYTES_OF_A_SIGNATURE = 16 << 10;

    private final @Nullable Executor threads;
    private final Runnable onProgress;
    private final List<Precomputation<?>> batch = new ArrayList<>(0);

    /**
     * @param threads null in a world that computes everything on its loops
     * @param onProgress called on a computing thread after each batch, and must not block
     */
    public Precomputer(@Nullable Executor threads, Runnable onProgress) {
        this.threads = threads;
        this.onProgress = onProgress;
    }

    /** Returns whether this world has computing threads. */
    public boolean isParallel() {
        return threads != null;
    }

    public void add(Precomputation<?> work) {
        if (threads == null) {
            return;
        }
        batch.removeIf(Precomputation::isDone);
        batch.add(work);
        long bytes = 0;
        for (Precomputation<?> one : batch) {
            bytes += one.inputBytes();
        }
        if (batch.size() + bytes / BYTES_OF_A_SIGNATURE >= BATCH) {
            List<Precomputation<?>> full = List.copyOf(batch);
            batch.clear();
            setDelegated(full, true);
            try {
                threads.execute(() -> compute(full));
            } catch (RejectedExecutionException unavailable) {
                setDelegated(full, false);
            }
        }
    }

    private void compute(List<Precomputation<?>> full) {
        try {
            full.forEach(Precomputation::get);
        } catch (RuntimeException repeatable) {
            // The loop calls the function again, and reports the exception as one of its machine.
        } finally {
            setDelegated(full, false);
            onProgress.run();
        }
    }

    private static void setDelegated(List<Precomputation<?>> all, boolean delegated) {
        for (Precomputation<?> one : all) {
            one.setDelegated(delegated);
        }
    }
}
