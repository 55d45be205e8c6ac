package dev.starling.peer.spans;

/**
 * A {@link dev.starling.core.Tracing} that also implements this interface learns which sampled spans are open, so that
 * it can end them when it stops recording. Its methods are called from any thread.
 */
public interface OpenSpans {
    /** The attribute of a span that was ended before its operation. Its value is {@code true}. */
    String UNFINISHED = "unfinished";

    /**
     * Registers a span that has begun, and returns whether it may be recorded.
     *
     * @param endUnfinished ends the span with the attribute {@link #UNFINISHED}
     */
    boolean add(Object span, Runnable endUnfinished);

    /** Removes a span that has been recorded, or that its owner has discarded. */
    void remove(Object span);
}
