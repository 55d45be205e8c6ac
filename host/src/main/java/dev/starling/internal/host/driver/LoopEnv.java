package dev.starling.internal.host.driver;

import dev.starling.core.Env;
import dev.starling.core.Span;
import dev.starling.peer.protocol.LinkLoop;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The {@link Env} for a state machine that runs on a {@link LinkLoop}. Use it only on that event loop. */
public final class LoopEnv<O> implements Env<O> {
    private final LinkLoop loop;
    private final Consumer<? super O> sink;
    private long nowNs;

    /**
     * Creates an environment.
     *
     * @param sink receives each output immediately, on the event loop, while the machine is still handling its input
     */
    public LoopEnv(LinkLoop loop, Consumer<? super O> sink) {
        this.loop = loop;
        this.sink = sink;
    }

    /**
     * Reads the loop's clock and returns this environment. Call this before each {@code handle}, during which the time
     * stays constant.
     */
    public LoopEnv<O> refreshTime() {
        nowNs = loop.nowNs();
        return this;
    }

    @Override
    public long nowNs() {
        return nowNs;
    }

    @Override
    public long epochMs() {
        return loop.epochMs();
    }

    @Override
    public RandomGenerator random() {
        return loop.random();
    }

    @Override
    public Span span() {
        return Span.NONE;
    }

    @Override
    public void out(O output) {
        sink.accept(output);
    }
}
