package dev.starling.testbed;

import dev.starling.core.SpanRecord;
import dev.starling.core.TraceContext;
import dev.starling.core.Tracing;
import dev.starling.internal.core.util.Callbacks;
import dev.starling.testbed.trace.Tracer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The tracing of one run, which ends while its peers keep running.
 *
 * <p>A span belongs to the run if it began before {@link #close}. A parent begins before its children, so every
 * recorded span has its parent. Later spans reach no sink, and are not counted as lost.
 */
final class RunTracing implements Tracing, AutoCloseable {
    private final Tracer tracer;
    /** The open spans, each with the action that ends it as unfinished. */
    private final Map<Object, Runnable> open = new LinkedHashMap<>();

    private boolean admitting = true;
    private boolean recording = true;

    RunTracing(Tracer tracer) {
        this.tracer = tracer;
    }

    @Override
    public boolean on() {
        return tracer.on();
    }

    @Override
    public long nowNs() {
        return tracer.nowNs();
    }

    @Override
    public TraceContext newTrace() {
        return tracer.newTrace();
    }

    @Override
    public long newSpanId() {
        return tracer.newSpanId();
    }

    @Override
    public boolean samples(TraceContext trace) {
        return tracer.samples(trace);
    }

    @Override
    public synchronized boolean spanBegan(Object span, Runnable endUnfinished) {
        if (admitting) {
            open.put(span, endUnfinished);
        }
        return admitting;
    }

    /**
     * Begins a span whose IDs the caller chooses, and returns the action that ends it.
     *
     * @param complete creates the span's record at its end, with the given additional attributes
     */
    Runnable begin(Function<Map<String, String>, SpanRecord> complete) {
        Object key = new Object();
        spanBegan(key, () -> end(key, complete.apply(Map.of(UNFINISHED, "true"))));
        return () -> end(key, complete.apply(Map.of()));
    }

    /** Records a span that begins and ends now. */
    synchronized void recordMoment(SpanRecord span) {
        if (admitting) {
            record(span);
        }
    }

    private synchronized void end(Object key, SpanRecord span) {
        if (open.remove(key) != null) {
            record(span);
        }
    }

    synchronized int openCount() {
        return open.size();
    }

    @Override
    public synchronized void spanEnded(Object span) {
        open.remove(span);
    }

    @Override
    public synchronized void record(SpanRecord span) {
        if (recording) {
            tracer.record(span);
        }
    }

    /** Records the open spans as unfinished, and flushes the sinks. */
    @Override
    public void close() {
        List<Runnable> steps;
        synchronized (this) {
            admitting = false;
            steps = new ArrayList<>(open.values());
        }
        steps.add(this::stopRecording);
        steps.add(tracer::close);
        // A span calls this object while it holds its own lock, so it must be ended without holding this one.
        Callbacks.forEach(steps, Runnable::run);
    }

    private synchronized void stopRecording() {
        recording = false;
    }
}
