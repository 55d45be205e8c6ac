package dev.starling.internal.host.liveness;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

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

    /** Returns the newest of these connections that no other connection has superseded. */
    public static Optional<Connection> preferred(Peer peer, PeerId remote) {
        List<Long> numbers = ProtocolHost.of(peer).connections().stream()
                .filter(one -> leadsTo(remote, one)
                        && InternalConnection.of(one).replacement().isEmpty())
                .map(HostConnection::number)
                .toList();
        // A traced peer wraps the connections of its host.
        return peer.connections().reversed().stream()
                .filter(one -> numbers.contains(one.number()))
                .findFirst();
    }

    /** Like {@link #await(Peer, Connection, Duration, BooleanSupplier)}, for a caller that waits for the whole timeout. */
    public static Connection await(Peer peer, Connection first, Duration timeout) {
        return await(peer, first, timeout, () -> false);
    }

    /**
     * Blocks until a relayed connection has a direct one beside it. A stream that is not resumable stays on the connection on which it
     * was opened, so a long one calls this first.
     *
     * @param giveUp ends the wait early. It is evaluated on the caller's thread, at first and after each {@link Liveness#onPathsChanged}
     * @return the {@link #preferred} connection, or {@code first} if that is direct or no direct one has appeared
     */
    public static Connection await(Peer peer, Connection first, Duration timeout, BooleanSupplier giveUp) {
        if (!first.relayed()) {
            return first;
        }
        ProtocolHost host = ProtocolHost.of(peer);
        Liveness liveness = Liveness.of(host);
        long endNs = host.eventLoop().nowNs() + timeout.toNanos();
        while (true) {
            // The subscription precedes the tests, so that no change is missed.
            Pending<Boolean> changed = host.pending();
            Runnable unsubscribe = liveness.watchPaths(first.remote(), () -> changed.complete(true));
            try {
                long leftNs = endNs - host.eventLoop().nowNs();
                if (leftNs <= 0 || exist(host, first.remote()) || giveUp.getAsBoolean()) {
                    return preferred(peer, first.remote()).orElse(first);
                }
                changed.await(Duration.ofNanos(leftNs));
            } finally {
                unsubscribe.run();
            }
        }
    }

    private static boolean leadsTo(PeerId remote, HostConnection connection) {
        return connection.remote().equals(remote)
                && !connection.relayed()
                && connection.isOpen()
                && !InternalConnection.of(connection).activityMonitor().isSilent();
    }
}
