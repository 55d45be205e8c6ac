package dev.starling.peer.libp2p;

import dev.starling.encoding.PeerId;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The connections of a host that have completed their handshakes. This class is thread-safe. */
final class EstablishedConnections {
    private final ConcurrentSkipListMap<Long, HostedConnection> established = new ConcurrentSkipListMap<>();
    /** The connections that have ended but are still sending their last data. */
    private final Set<HostedConnection> draining = ConcurrentHashMap.newKeySet();

    /** The swarm's last choice for each peer whose connections have not changed since. The host's event loop writes it. */
    private final Map<PeerId, HostedConnection> preferred = new ConcurrentHashMap<>();

    private final LongAdder reused = new LongAdder();

    void add(HostedConnection connection) {
        preferred.remove(connection.remote());
        established.put(connection.number(), connection);
    }

    boolean remove(long number) {
        HostedConnection removed = established.remove(number);
        if (removed != null) {
            preferred.remove(removed.remote());
        }
        return removed != null;
    }

    /** Remembers the swarm's choice, except for a limited circuit, which the swarm stops choosing while it is still open. */
    void prefer(HostedConnection connection) {
        if (connection.relayLimit().isEmpty()) {
            preferred.put(connection.remote(), connection);
        }
    }

    /** Serves a connect request with the connection that the swarm would choose, or returns null if the swarm must be asked. */
    @Nullable
    HostedConnection reuse(PeerId peer) {
        HostedConnection connection = preferred.get(peer);
        if (connection == null || !connection.isOpen() || connection.isSuperseded()) {
            return null;
        }
        reused.increment();
        return connection;
    }

    /** Adds the requests that {@link #reuse} has served to the swarm's counters. */
    void counters(Map<String, Long> all) {
        long requests = reused.sum();
        all.computeIfPresent("swarm.connects", (name, count) -> count + requests);
        all.computeIfPresent("swarm.connects.reached", (name, count) -> count + requests);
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
        HostedConnection best = requested;
        if (requested.relayed() || requested.isSuperseded()) {
            for (HostedConnection other : established.values()) {
                if (other.remote().equals(requested.remote()) && other.isOpen() && rank(other) < rank(best)) {
                    best = other;
                }
            }
        }
        return best;
    }

    private static int rank(HostedConnection connection) {
        return connection.isSuperseded() ? 2 : connection.relayed() ? 1 : 0;
    }
}
