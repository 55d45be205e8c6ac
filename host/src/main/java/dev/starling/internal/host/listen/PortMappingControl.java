package dev.starling.internal.host.listen;

import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;

/** The protocol that controls the port mappings at the router. */
public interface PortMappingControl extends HostProtocol {
    /** Sets the lease, or ends the mappings if it is zero. Call this on the host's event loop. */
    void setLease(ProtocolHost host, Duration lease);
}
