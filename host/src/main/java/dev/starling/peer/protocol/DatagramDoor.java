package dev.starling.peer.protocol;

import dev.starling.core.Endpoint;
import java.util.Optional;

/** A socket for datagrams beside the host's own, to which a router may map a port: that of the Stream Relay Protocol. From any thread. */
public interface DatagramDoor {
    /** Where it is bound. */
    Endpoint local();

    /** Strangers reach it there now, says the router; empty for no longer. */
    void mapped(Optional<Endpoint> outer);
}
