package dev.starling.testbed.trace;

import dev.starling.core.SpanRecord;

/** Receives finished spans. It is called from any thread and must neither block nor throw. */
@FunctionalInterface
public interface SpanSink extends AutoCloseable {
    /** Receives one span. The spans of a trace arrive in any order. */
    void accept(SpanRecord span);

    /** Returns the number of lost spans, which is final once the sink is closed. */
    default long dropped() {
        return 0;
    }

    /** Returns a human-readable reason for the last loss, or an empty string. */
    default String problem() {
        return "";
    }

    /** Flushes the remaining spans, which takes at most seconds. */
    @Override
    default void close() {}
}
