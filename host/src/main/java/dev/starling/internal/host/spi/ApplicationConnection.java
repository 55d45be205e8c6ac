package dev.starling.internal.host.spi;

import dev.starling.peer.Connection;

/** A connection that an application can hold: one of the host's, or a decorator that adds tracing to it. */
public interface ApplicationConnection extends Connection {
    /** Returns the host's own connection. */
    InternalConnection undecorated();
}
