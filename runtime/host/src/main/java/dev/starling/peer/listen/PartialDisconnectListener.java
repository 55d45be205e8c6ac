package dev.starling.peer.listen;

import dev.starling.peer.protocol.HostConnection;

/** A {@code HostProtocol} that depends on particular connections. {@code disconnected} reports only the end of a peer's last one. */
public interface PartialDisconnectListener {
    /** Called on the host's event loop when a connection has closed, and another to the same peer remains. It may only set timers. */
    void onPartialDisconnect(HostConnection closed);
}
