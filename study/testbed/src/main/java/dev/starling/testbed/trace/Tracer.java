package dev.starling.testbed.trace;

import dev.starling.core.SpanRecord;
import dev.starling.core.TraceContext;
import dev.starling.core.Tracing;
import dev.starling.internal.core.util.Callbacks;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** Generates IDs, samples traces at a fixed rate, and passes spans to sinks. */
public final class Tracer implements Tracing, AutoCloseable {
    private final LongSupplier clockNs;
    private final RandomGenerator random;
    private final long samplesBelow;
    private final List<SpanSink> sinks;

    /**
     * Creates a tracer.
     *
     * @param clockNs returns nanoseconds since 1970
     * @param random the source of IDs, which is used by one thread at a time
     * @param rate the fraction of traces that are recorded, from 0 to 1
     */
    public Tracer(LongSupplier clockNs, RandomGenerator random, double rate, List<? extends SpanSink> sinks) {
        if (!(rate >= 0 && rate <= 1)) {
            throw new IllegalArgumentException("the rate of sampled traces must be from 0 to 1, not " + rate);
        }
        this.clockNs = clockNs;
        this.random = random;
        samplesBelow = rate == 1 ? Long.MAX_VALUE : (long) (rate * Long.MAX_VALUE);
        this.sinks = List.copyOf(sinks);
    }

    @Override
    public boolean on() {
        return samplesBelow > 0;
    }

    @Override
    public long nowNs() {
        return clockNs.getAsLong();
    }

    @Override
    public TraceContext newTrace() {
        long high;
        long low;
        synchronized (random) {
            high = random.nextLong();
            low = random.nextLong();
        }
        TraceContext trace = new TraceContext(high, (high | low) == 0 ? 1 : low, 0, true);
        return samples(trace) ? trace : new TraceContext(high, low, 0, false);
    }

    @Override
    public long newSpanId() {
        long id;
        synchronized (random) {
            id = random.nextLong();
        }
        return id == 0 ? 1 : id;
    }

    @Override
    public boolean samples(TraceContext trace) {
        // Like OpenTelemetry's ratio sampler, use the absolute value of the ID's low half, so that all peers sample the
        // same traces. In both, Long.MIN_VALUE stays negative and is sampled.
        return samplesBelow == Long.MAX_VALUE || Math.abs(trace.traceLow()) < samplesBelow;
    }

    @Override
    public void record(SpanRecord span) {
        Callbacks.forEach(sinks, sink -> sink.accept(span));
    }

    @Override
    public void close() {
        Callbacks.forEach(sinks, SpanSink::close);
    }
}
