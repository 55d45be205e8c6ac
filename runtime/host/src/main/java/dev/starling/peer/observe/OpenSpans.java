package dev.starling.peer.observe;

import dev.starling.peer.Traced;

/**
 * A {@link dev.starling.core.Tracing} that also implements this interface learns which sampled spans are open, so that
 * it can end them when it stops recording. Its methods are called from any thread.
 */
public interface OpenSpans {
    /** Registers a span that has begun, and returns whether it may be recorded. */
    boolean add(Traced span);

    /** Removes a span that has been recorded, or that its owner has discarded. */
    void remove(Traced span);
}
