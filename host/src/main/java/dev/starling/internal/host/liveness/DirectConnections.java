package dev.starling.internal.host.liveness;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the direct connections to a peer that are not silent. The connection to a killed process stays open for a while, but its new
 * streams go through a relay. The methods may be called from any thread.
 */
public final class DirectConnections {
    private DirectConnections() {}

    /** Returns whether there is such a connection. Otherwise the host punches a hole on a relayed one. */
    public static boolean exist(ProtocolHost host, PeerId remote) {
        return host.connections().stream().anyMatch(one -> leadsTo(remote, one));
    }

    /** Returns the oldest of these connections. */
    public static Optional<Connection> oldest(Peer peer, PeerId remote) {
        return find(peer, one -> leadsTo(remote, one)).stream().findFirst();
    }

    /** Returns the newest of these connections that no other connection has superseded. */
    public static Optional<Connection> preferred(Peer peer, PeerId remote) {
        return find(
                        peer,
                        one -> leadsTo(remote, one)
                                && InternalConnection.of(one).replacement().isEmpty())
                .reversed()
                .stream()
                .findFirst();
    }

    private static boolean leadsTo(PeerId remote, HostConnection connection) {
        return connection.remote().equals(remote)
                && !connection.relayed()
                && connection.isOpen()
                && !InternalConnection.of(connection).activityMonitor().isSilent();
    }

    /** Returns the peer's own objects, because a traced peer wraps those of its host. */
    private static List<Connection> find(Peer peer, Predicate<HostConnection> wanted) {
        List<Long> numbers = ProtocolHost.of(peer).connections().stream()
                .filter(wanted)
                .map(HostConnection::number)
                .toList();
        return peer.connections().stream()
                .filter(one -> numbers.contains(one.number()))
                .toList();
    }
}
