package dev.starling.peer.streams;

/** Receives the lifecycle events of connections, on the link's event loop. */
interface ConnectionFate {
    void secured(HostedConnection connection);

    void over(HostedConnection connection, String code, String reason);

    /** Called when the first stream has opened or the last stream has ended. */
    void used(HostedConnection connection);

    /**
     * Called when either side starts to close the connection, so that it takes no new streams. May be called from any
     * thread.
     */
    void closing(HostedConnection connection);

    /** Called when the connection is about to end while written data is still being sent. */
    void leaving(HostedConnection connection);

    /** Called when the link has closed. */
    void gone(HostedConnection connection);
}
