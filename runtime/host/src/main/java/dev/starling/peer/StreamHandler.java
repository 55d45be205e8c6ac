package dev.starling.peer;

/**
 * A handler for inbound streams, registered with {@link Peer#handle}. Each stream is served on its own thread, so a
 * handler must be thread-safe.
 */
@FunctionalInterface
public interface StreamHandler {
    /** Serves one stream and may block. The stream is closed when this method returns, and reset if it throws. */
    void serve(Stream stream) throws Exception;
}
