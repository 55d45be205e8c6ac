package dev.starling.core;

/**
 * A sans-IO protocol state machine. It performs no I/O, reads no clock, has no random source of its own, and never
 * sleeps or logs. Invalid input from a peer must not make {@link #handle} throw; the machine rejects and counts it. A
 * violated invariant does throw.
 *
 * <p>The driver calls a machine on its event loop, from one thread at a time. It calls {@code handle(input)}, performs
 * the outputs in order, calls {@link #deadlineNs()}, and delivers a tick when that deadline is reached.
 *
 * @param <I> the input type, a sealed interface
 * @param <O> the output type, a sealed interface
 */
public interface Machine<I, O> {
    /**
     * Processes one input. This method runs on the driver's event loop and must not block. {@code env} is valid only
     * until it returns.
     */
    void handle(I input, Env<? super O> env);

    /**
     * Returns the time at which this machine needs its next tick, in nanoseconds on the clock of {@link Env#nowNs()},
     * or {@link Env#NEVER}. A time in the past makes the tick due immediately. The driver calls this method on its
     * event loop after each {@link #handle}.
     */
    default long deadlineNs() {
        return Env.NEVER;
    }
}
