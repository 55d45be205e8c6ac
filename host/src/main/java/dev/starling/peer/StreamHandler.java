package dev.starling.peer;

/**
 * A handler for inbound streams, registered with {@link Peer#handle}. Each stream is served on its own thread, so a
 * handler must be thread-safe.
 */
@FunctionalInterface
public interface StreamHandler {
    /** Serves one stream and may block. The stream is closed when this method returns, and reset if it throws. */
    void serve(Stream stream) throws Exception;

    /**
     * Answers a stream that arrives during a {@linkplain Peer#drain drain}, instead of {@link #serve}. The default resets it. Override this
     * if the protocol can tell a caller that its request was not processed.
     */
    default void refuse(Stream stream) {
        stream.reset();
    }
}
