package dev.starling.internal.host.listen;

import dev.starling.peer.protocol.HostProtocol;

/** The protocol that knows the DHTs of a host. */
public interface JoinedDhts extends HostProtocol {
    void leaveAll();
}
