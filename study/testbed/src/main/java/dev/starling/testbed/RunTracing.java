package dev.starling.testbed;

import dev.starling.core.SpanRecord;
import dev.starling.core.TraceContext;
import dev.starling.core.Tracing;
import dev.starling.peer.Traced;
import dev.starling.peer.observe.OpenSpans;
import dev.starling.trace.Tracer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The tracing of one run, which ends while its peers keep running.
 *
 * <p>A span belongs to the run if it began before {@link #close}. A parent begins before its children, so every
 * recorded span has its parent. Later spans reach no sink, and are not counted as lost.
 */
final class RunTracing implements Tracing, OpenSpans, AutoCloseable {
    private final Tracer tracer;
    private final Set<Traced> open = new LinkedHashSet<>();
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
    public synchronized boolean add(Traced span) {
        return admitting && open.add(span);
    }

    @Override
    public synchronized void remove(Traced span) {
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
        List<Traced> unfinished;
        synchronized (this) {
            admitting = false;
            unfinished = List.copyOf(open);
        }
        try (tracer) {
            // A span calls this object while it holds its own lock, so it must be ended without holding this one.
            unfinished.forEach(span -> span.attribute("unfinished", "true").end());
            synchronized (this) {
                recording = false;
            }
        }
    }
}
