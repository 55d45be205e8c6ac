package dev.starling.core;

import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The environment of a {@link Machine}: its only access to time, randomness, tracing and output. An instance is valid
 * only during one call of {@link Machine#handle}, and only on the calling thread.
 *
 * @param <O> the machine's output type
 */
public interface Env<O> {
    /** The deadline value that means "no deadline". */
    long NEVER = Long.MAX_VALUE;

    /**
     * Returns the monotonic time in nanoseconds since the world started. The value is constant during one call of
     * {@link Machine#handle}.
     */
    long nowNs();

    /**
     * Returns the wall-clock time in milliseconds since 1970-01-01T00:00Z. The value is constant during one call of
     * {@link Machine#handle}. Use it only for fields that the wire format defines as wall-clock time, and use
     * {@link #nowNs()} for deadlines.
     */
    long epochMs();

    /**
     * Returns the machine's only source of randomness. It is cryptographically strong in the real world and seeded per
     * peer in the simulator.
     */
    RandomGenerator random();

    /** Returns the trace span of the current input, or {@link Span#NONE} if tracing is off. */
    Span span();

    /** Emits one output. The driver performs the outputs in order after {@link Machine#handle} returns. */
    void out(O output);

    /** Returns a view of this environment for a child machine. The child's outputs are passed to {@code sink}. */
    default <C> Env<C> as(Consumer<? super C> sink) {
        Env<O> parent = this;
        return new Env<>() {
            @Override
            public long nowNs() {
                return parent.nowNs();
            }

            @Override
            public long epochMs() {
                return parent.epochMs();
            }

            @Override
            public RandomGenerator random() {
                return parent.random();
            }

            @Override
            public Span span() {
                return parent.span();
            }

            @Override
            public void out(C output) {
                sink.accept(output);
            }
        };
    }
}
