package dev.starling.internal.core.util;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A pure function whose result a state machine will need, such as the verification of a signature. Its driver may delegate it to another
 * thread, and otherwise {@link #get} computes it. The result is the same in both cases. This class is thread-safe.
 */
public final class Precomputation<T> {
    private final int inputBytes;
    private final Supplier<T> function;
    private volatile @Nullable T result;
    private volatile boolean delegated;

    /** @param function must be thread-safe, and may be called more than once */
    public Precomputation(int inputBytes, Supplier<T> function) {
        this.inputBytes = inputBytes;
        this.function = function;
    }

    public int inputBytes() {
        return inputBytes;
    }

    /** Returns the result, and computes it if there is none yet. It never waits for another thread. */
    public T get() {
        T known = result;
        if (known == null) {
            known = function.get();
            result = known;
        }
        return known;
    }

    public boolean isDone() {
        return result != null;
    }

    /** Returns whether another thread has yet to finish the computation. The driver gives notice when that changes. */
    public boolean isDelegated() {
        return delegated;
    }

    public void setDelegated(boolean value) {
        delegated = value;
    }
}
