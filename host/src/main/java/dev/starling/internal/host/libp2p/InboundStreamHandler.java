package dev.starling.internal.host.libp2p;

import dev.starling.peer.StreamHandler;
import dev.starling.peer.protocol.StreamUse;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** The handler for the inbound streams of one protocol id. */
sealed interface InboundStreamHandler {
    /** An application handler, which runs on its own thread and may block. */
    record Blocking(StreamHandler handler) implements InboundStreamHandler {}

    /**
     * A host protocol, whose state machine runs on the connection's event loop.
     *
     * @param joined returns whether the protocol is currently active; called from any thread
     */
    record NonBlocking(Function<HostedConnection, StreamUse<?>> service, BooleanSupplier joined)
            implements InboundStreamHandler {
        NonBlocking(Function<HostedConnection, StreamUse<?>> service) {
            this(service, () -> true);
        }
    }
}
