package dev.starling.internal.host.listen;

import dev.starling.encoding.PeerId;
import dev.starling.peer.protocol.HostProtocol;

/** The protocol that holds a peer's relay reservations. */
public interface RelayControl extends HostProtocol {
    /**
     * Stops using a relay until it identifies itself again, unless it is a bootstrap peer or in a listen address. Call this on the host's
     * event loop.
     */
    void release(PeerId relay);
}
