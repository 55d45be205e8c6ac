package dev.starling.peer.libp2p.stream;

import dev.starling.peer.protocol.HostConnection;
import java.util.Optional;

/** A connection that the host can stop using without failing an application that still holds it. Every connection of the host is one. */
public interface Supersedable {
    /** Sets whether new streams open on another connection to the same peer. Open streams are not affected. */
    void setSuperseded(boolean superseded);

    /** Returns the open connection on which new streams open instead if this one is superseded, and otherwise this one. */
    HostConnection successor();

    /** Returns the connection to which a protocol must move its long-lived streams, if there is one. */
    static Optional<HostConnection> successorOf(HostConnection connection) {
        return connection instanceof Supersedable own
                ? Optional.of(own.successor()).filter(next -> !next.equals(connection))
                : Optional.empty();
    }

    ConnectionProgress progress();

    /** Supersedes a connection and closes it gracefully. */
    static void close(HostConnection connection) {
        ((Supersedable) connection).setSuperseded(true);
        connection.close();
    }
}
