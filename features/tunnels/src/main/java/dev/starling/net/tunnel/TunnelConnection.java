package dev.starling.net.tunnel;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.protocol.ProtocolHost;

/** One open connection of a service. */
interface TunnelConnection {
    PeerId peer();

    /** Blocks until the connection has ended, and returns the outcome. */
    TunnelEvent run(ProtocolHost host);

    /** Resets the connection. May be called from any thread, and does not block. */
    void abort(String reason);

    /** Called when any libp2p connection of the local peer has closed. */
    default void onConnectionClosed(Connection closed) {}
}
