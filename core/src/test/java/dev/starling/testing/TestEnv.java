package dev.starling.testing;

import dev.starling.core.Env;
import dev.starling.core.Span;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** What a machine is lent for one input in a test; its outputs go straight to the test. */
public record TestEnv<O>(long nowNs, Consumer<? super O> outputs, RandomGenerator random) implements Env<O> {
    /** With randomness of its own, the same each time. */
    public TestEnv(long nowNs, Consumer<? super O> outputs) {
        this(nowNs, outputs, new SplittableRandom(nowNs));
    }

    @Override
    public long epochMs() {
        return nowNs / 1_000_000;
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
