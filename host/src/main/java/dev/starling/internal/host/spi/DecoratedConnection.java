package dev.starling.internal.host.spi;

import dev.starling.peer.Connection;

/** A connection that adds behaviour, such as tracing, to one of the host's. {@link InternalConnection#of} looks through it. */
public interface DecoratedConnection extends Connection {
    Connection delegate();
}
