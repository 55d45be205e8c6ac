package dev.starling.peer.libp2p.stream;

import dev.starling.peer.protocol.HostConnection;

/** A connection that the host can stop using without failing an application that still holds it. Every connection of the host is one. */
public interface Supersedable {
    /** Sets whether new streams open on another connection to the same peer. Open streams are not affected. */
    void setSuperseded(boolean superseded);

    /** Returns the data that its streams have received so far. */
    long receivedBytes();

    /** Supersedes a connection and closes it gracefully. */
    static void close(HostConnection connection) {
        ((Supersedable) connection).setSuperseded(true);
        connection.close();
    }
}
