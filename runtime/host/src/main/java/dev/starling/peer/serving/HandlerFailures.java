package dev.starling.peer.serving;

/** Receives the exceptions of an application's handlers. The host's {@code ProtocolHost} implements it. */
public interface HandlerFailures {
    /**
     * Passes an exception to the world's failure handler, at most once a minute for each handler.
     *
     * @param handler a description such as "the handler of /add/1.0.0"
     */
    void handlerFailed(String handler, Exception cause);
}
