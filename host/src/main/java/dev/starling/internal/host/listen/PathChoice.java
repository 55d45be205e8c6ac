package dev.starling.internal.host.listen;

import dev.starling.peer.Connection;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import java.util.function.Consumer;

/** The host's choice between its connections to a peer, for the features of other modules. Find it with {@code findProtocol}. */
public interface PathChoice extends HostProtocol {
    /** Returns whether another connection to the same peer is preferred. Call this on the host's event loop. */
    boolean isSuperseded(HostConnection connection);

    /** Adds a listener for the connections that become superseded, which runs on the host's event loop. May be called from any thread. */
    void onSuperseded(Consumer<HostConnection> listener);

    /** Adds such a listener for the connections that are no longer superseded, and returns the task that removes it. */
    Runnable onRestored(Consumer<HostConnection> listener);

    /**
     * Makes room for a new dial, because no connection to a peer responds. The streams of this one continue, it closes after the last,
     * and an application that holds it opens new streams on the next connection. May be called from any thread.
     */
    void retire(HostConnection connection);

    /**
     * Finds a connection to the same peer that has just responded, preferably this one. It does not probe one that has responded in the last second.
     * The result is the probed connection if that closes meanwhile. A caller that stops waiting must cancel the result. May be called from
     * any thread.
     */
    Pending<Connection> verify(HostConnection connection);
}
