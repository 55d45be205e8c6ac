package dev.starling.peer.listen;

import dev.starling.peer.protocol.HostProtocol;

/** The protocol that watches this machine's networks and its router's external address. */
public interface NetworkChanges extends HostProtocol {
    /** Returns the time of the last change, or {@link Long#MIN_VALUE}. Call this on the host's event loop. */
    long lastChangeNs();
}
