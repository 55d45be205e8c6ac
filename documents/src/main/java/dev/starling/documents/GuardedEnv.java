package dev.starling.documents;

import dev.starling.core.Env;
import dev.starling.core.Span;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * For a machine that a lock guards instead of a loop, and that knows no calendar.
 *
 * @param clock as of the input that is handled
 * @param random what it draws from
 * @param outputs performs them, under the same lock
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
