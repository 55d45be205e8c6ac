package dev.starling.peer.libp2p;

import dev.starling.encoding.PeerId;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The connections of a host that have completed their handshakes. This class is thread-safe. */
final class EstablishedConnections {
    private final ConcurrentSkipListMap<Long, HostedConnection> established = new ConcurrentSkipListMap<>();
    /** The connections that have ended but are still sending their last data. */
    private final Set<HostedConnection> draining = ConcurrentHashMap.newKeySet();

    void add(HostedConnection connection) {
        established.put(connection.number(), connection);
    }

    boolean remove(long number) {
        return established.remove(number) != null;
    }

    void beginDraining(HostedConnection connection) {
        draining.add(connection);
    }

    boolean endDraining(HostedConnection connection) {
        return draining.remove(connection);
    }

    int size() {
        return established.size();
    }

    /** Returns whether all established connections have closed and sent their last data. */
    boolean isEmpty() {
        return established.isEmpty() && draining.isEmpty();
    }

    /** Returns whether a closing connection still has data that is worth waiting for. */
    boolean isAwaited() {
        return established.values().stream()
                .anyMatch(connection -> connection.gracefulClose().isAwaited());
    }

    /** Returns the total number of bytes that closing connections have sent. */
    long takenBytes() {
        return established.values().stream()
                .mapToLong(connection -> connection.gracefulClose().takenBytes())
                .sum();
    }

    /** Returns a live view, oldest first. */
    Collection<HostedConnection> all() {
        return established.values();
    }

    @Nullable
    HostedConnection open(PeerId peer) {
        for (HostedConnection connection : established.values()) {
            if (connection.remote().equals(peer) && connection.isOpen()) {
                return connection;
            }
        }
        return null;
    }

    /** Returns the connection for a new stream. It is the requested one, unless that is relayed or superseded and there is a better one. */
    HostedConnection forNewStreams(HostedConnection requested) {
        HostedConnection better = requested.relayed() || requested.isSuperseded() ? direct(requested.remote()) : null;
        if (better == null && requested.isSuperseded()) {
            better = open(requested.remote());
        }
        return better == null ? requested : better;
    }

    /** Returns an open direct connection to a peer, or null. */
    @Nullable
    HostedConnection direct(PeerId peer) {
        for (HostedConnection connection : established.values()) {
            if (!connection.relayed() && connection.remote().equals(peer) && connection.isOpen()) {
                return connection;
            }
        }
        return null;
    }
}
