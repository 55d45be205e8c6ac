package dev.starling.core;

/**
 * A sink for trace spans, which also makes the sampling decisions. Its methods are called from any thread, including
 * event loops, so an implementation must be thread-safe and must neither block nor throw.
 */
public interface Tracing {
    /** The attribute of a span that was ended before its operation. Its value is {@code true}. */
    String UNFINISHED = "unfinished";

    /** A sink that records nothing. */
    Tracing NONE = new Tracing() {
        @Override
        public boolean on() {
            return false;
        }

        @Override
        public long nowNs() {
            return 0;
        }

        @Override
        public TraceContext newTrace() {
            return new TraceContext(0, 1, 0, false);
        }

        @Override
        public long newSpanId() {
            return 1;
        }

        @Override
        public boolean samples(TraceContext trace) {
            return false;
        }

        @Override
        public void record(SpanRecord span) {}
    };

    /** Returns whether tracing is enabled. A peer calls this once, when it is opened. */
    boolean on();

    /** Returns the wall-clock or virtual time in nanoseconds since 1970. */
    long nowNs();

    /** Starts a new trace with span id 0, sampled at the configured rate. */
    TraceContext newTrace();

    /** Returns a new, non-zero span id. */
    long newSpanId();

    /**
     * Returns whether to record a trace that started elsewhere. All peers with the same sampling rate make the same
     * decision.
     */
    boolean samples(TraceContext trace);

    /** Records a finished span. */
    void record(SpanRecord span);

    /**
     * Called when a sampled span begins, so that a sink can end the open spans when it stops recording.
     *
     * @param span the key that {@link #spanEnded} receives
     * @param endUnfinished ends the span with the attribute {@link #UNFINISHED}
     * @return whether the span may be recorded
     */
    default boolean spanBegan(Object span, Runnable endUnfinished) {
        return true;
    }

    /** Called when a span has been recorded, or its owner has discarded it. */
    default void spanEnded(Object span) {}
}
