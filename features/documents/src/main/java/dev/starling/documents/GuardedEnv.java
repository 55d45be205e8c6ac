package dev.starling.documents;

import dev.starling.core.Env;
import dev.starling.core.Span;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The environment of a state machine that is guarded by a lock instead of an event loop, and that needs no wall-clock
 * time.
 *
 * @param clock the monotonic time of the current input
 * @param random the source of randomness
 * @param outputs performs the outputs, under the same lock
 */
record GuardedEnv<O>(LongSupplier clock, RandomGenerator random, Consumer<? super O> outputs) implements Env<O> {
    @Override
    public long nowNs() {
        return clock.getAsLong();
    }

    @Override
    public long epochMs() {
        return 0;
    }

    @Override
    public Span span() {
        return Span.NONE;
    }

    @Override
    public void out(O output) {
        outputs.accept(output);
    }
}
