package dev.starling.testbed;

import dev.starling.core.SpanRecord;
import dev.starling.trace.SpanSink;
import dev.starling.util.Callbacks;
import java.util.List;

/**
 * Passes the spans of one run to several sinks, and ends the run for all of them at the same instant.
 *
 * <p>Real peers keep running while the sinks flush. Their later spans are not part of the run, so no sink may store them
 * or count them as lost.
 */
final class RunSpanSink implements SpanSink {
    private final List<SpanSink> sinks;
    private boolean ended;

    RunSpanSink(List<SpanSink> sinks) {
        this.sinks = List.copyOf(sinks);
    }

    @Override
    public synchronized void accept(SpanRecord span) {
        if (!ended) {
            Callbacks.forEach(sinks, sink -> sink.accept(span));
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            ended = true;
        }
        Callbacks.forEach(sinks, SpanSink::close);
    }
}
