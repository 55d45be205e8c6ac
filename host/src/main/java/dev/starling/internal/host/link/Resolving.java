package dev.starling.internal.host.link;

/** A handle to a DNS lookup in progress. */
@FunctionalInterface
public interface Resolving {
    /**
     * Cancels the lookup, so that its callback is not called. Call this on the host's event loop. This method is
     * idempotent.
     */
    void cancel();
}
