package dev.starling.peer.streams;

import dev.starling.peer.StreamHandler;
import dev.starling.peer.protocol.StreamService;
import java.util.function.BooleanSupplier;

/** What serves the streams that others open for a protocol. */
sealed interface Service {
    /** Application code, blocking, on a thread of its own. */
    record Blocking(StreamHandler handler) implements Service {}

    /**
     * A protocol of the host: a machine on the connection's loop.
     *
     * @param joined whether the protocol has begun and not ended; from any thread
     */
    record Layered(StreamService service, BooleanSupplier joined) implements Service {
        Layered(StreamService service) {
            this(service, () -> true);
        }
    }
}
