package dev.starling.peer.libp2p.stream;

import dev.starling.peer.protocol.HostConnection;

/** A connection that the host can close without failing an application that still holds it. */
public interface Supersedable {
    /** Closes the connection gracefully. Streams that are requested later open on another connection to the same peer. */
    void supersede();

    /** Supersedes one of the host's connections, and closes any other. */
    static void close(HostConnection connection) {
        if (connection instanceof Supersedable own) {
            own.supersede();
        } else {
            connection.close();
        }
    }
}
