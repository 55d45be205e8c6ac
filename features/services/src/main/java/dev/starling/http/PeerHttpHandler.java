package dev.starling.http;

/** Responds to HTTP requests. Each request is served on its own thread, so a handler must be thread-safe. */
@FunctionalInterface
public interface PeerHttpHandler {
    /**
     * Serves one request and may block. The response ends when this method returns.
     *
     * @throws Exception for any failure. If no response was started, the caller gets status 500 without details, or 400,
     *     408 or 413 if the request's body was at fault. An incomplete response is reset. Failures of the request, of the
     *     stream and other {@link dev.starling.peer.PeerException}s are only counted. The rest also go to the world's
     *     failure handler, at most one per minute, as does a return without a complete response
     */
    void handle(PeerHttpExchange exchange) throws Exception;
}
