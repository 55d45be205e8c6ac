package dev.starling.internal.host.transport;

import dev.starling.internal.host.problems.Limit;

/** The callback for a new connection, whether it was dialed or accepted. */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public interface ConnectionAcceptor {
    /** Takes a connection on its event loop, and returns the receiver of its events. It must not block. */
    TransportConnection.Owner accepted(TransportConnection connection);

    /** Reports that a listener has refused a client before there was a connection. */
    default void reached(Limit limit) {}
}
