package dev.starling.internal.host.libp2p;

/** Receives the lifecycle events of connections, on the link's event loop. */
interface ConnectionLifecycleListener {
    void secured(HostedConnection connection);

    void ended(HostedConnection connection, String code, String reason);

    /** Called when the first stream has opened or the last stream has ended. */
    void usageChanged(HostedConnection connection);

    /**
     * Called when either side starts to close the connection, so that it takes no new streams. May be called from any
     * thread.
     */
    void closing(HostedConnection connection);

    /** Called when the connection is about to end while written data is still being sent. */
    void draining(HostedConnection connection);

    /** Called when the link has closed. */
    void linkClosed(HostedConnection connection);
}
