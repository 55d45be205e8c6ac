package dev.starling.internal.host.libp2p;

import dev.starling.encoding.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The connections of a host that have completed their handshakes. This class is thread-safe. */
final class EstablishedConnections {
    private final ConcurrentSkipListMap<Long, HostedConnection> established = new ConcurrentSkipListMap<>();
    /** The same connections by peer, in immutable lists. The host's event loop writes it. */
    private final Map<PeerId, List<HostedConnection>> byPeer = new ConcurrentHashMap<>();
    /** The connections that have ended but are still sending their last data. */
    private final Set<HostedConnection> draining = ConcurrentHashMap.newKeySet();

    /** The swarm's last choice for each peer whose connections have not changed since. The host's event loop writes it. */
    private final Map<PeerId, HostedConnection> preferred = new ConcurrentHashMap<>();

    private final LongAdder reused = new LongAdder();

    void add(HostedConnection connection) {
        preferred.remove(connection.remote());
        established.put(connection.number(), connection);
        List<HostedConnection> all = new ArrayList<>(to(connection.remote()));
        all.add(connection);
        all.sort(Comparator.comparingLong(HostedConnection::number));
        byPeer.put(connection.remote(), List.copyOf(all));
    }

    boolean remove(long number) {
        HostedConnection removed = established.remove(number);
        if (removed != null) {
            preferred.remove(removed.remote());
            byPeer.computeIfPresent(removed.remote(), (peer, all) -> {
                List<HostedConnection> rest =
                        all.stream().filter(one -> !one.equals(removed)).toList();
                return rest.isEmpty() ? null : rest;
            });
            removed.handover.onRemoved(/* replaced= */ open(removed.remote()) != null);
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
        if (connection == null || !connection.isOpen() || connection.handover.isSuperseded()) {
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

    private List<HostedConnection> to(PeerId peer) {
        return byPeer.getOrDefault(peer, List.of());
    }

    @Nullable
    HostedConnection open(PeerId peer) {
        for (HostedConnection connection : to(peer)) {
            if (connection.isOpen()) {
                return connection;
            }
        }
        return null;
    }

    /** Returns the connection for a new stream, as its {@link Handover} chooses it. */
    HostedConnection forNewStreams(HostedConnection requested) {
        return requested.handover.choose(to(requested.remote()));
    }
}
