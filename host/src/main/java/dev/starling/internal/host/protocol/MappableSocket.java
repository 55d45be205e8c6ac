package dev.starling.internal.host.protocol;

import dev.starling.core.Endpoint;
import java.util.Optional;

/**
 * A UDP socket outside libp2p, such as that of the Stream Relay Protocol, for which the host can request a port
 * mapping. Its methods may be called from any thread, including the host's event loop, and must not block.
 */
public interface MappableSocket {
    /** Returns the address to which the socket is bound. */
    Endpoint local();

    /**
     * Called with the external endpoint that the router has mapped to the socket, or with empty when the mapping has
     * ended.
     */
    void mapped(Optional<Endpoint> external);
}
