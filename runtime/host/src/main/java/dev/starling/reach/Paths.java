package dev.starling.reach;

import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reports how a peer's connections were established, for status displays and diagnostics. Applications use only the
 * static methods, which are thread-safe and do not block. The instance methods are called by the host.
 */
public final class Paths implements HostProtocol {
    /** The kind of network path to a peer. */
    public enum Way {
        /** The connection goes through a relay. */
        RELAYED,
        /** One peer dialed the other directly, without NAT traversal. */
        DIALED,
        /** TCP simultaneous open: both peers dialed at the same time through their NATs. */
        TCP_OPEN,
        /** UDP hole punching: one peer dialed while the other opened its NAT. */
        PUNCHED,
        /** UDP hole punching that had to probe many ports, as symmetric NATs require. */
        SPRAYED,
        /** One peer dialed a port that the other's router has mapped. */
        MAPPED;

        private static Way punched(HostConnection connection, boolean sprayed) {
            return !connection.remoteAddress().has(MultiaddrProtocol.UDP) ? TCP_OPEN : sprayed ? SPRAYED : PUNCHED;
        }

        /** Returns the name used in JSON output, in lower case with dashes, such as {@code tcp-open}. */
        public String code() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private final Map<PeerId, Way> direct = new ConcurrentHashMap<>();
    private final Map<PeerId, String> obstacles = new ConcurrentHashMap<>();
    /** The hole punches in progress. This and the following set are confined to the host's event loop. */
    private final Map<PeerId, Boolean> punching = new HashMap<>();

    private final Set<PeerId> present = new HashSet<>();
    private volatile @Nullable ProtocolHost host;

    Paths() {}

    /**
     * Returns how a connection of the local peer {@code peer} was established. The result is tracked for each remote
     * peer, not for each direct connection.
     */
    public static Way of(Peer peer, Connection connection) {
        if (connection.relayed()) {
            return Way.RELAYED;
        }
        return ProtocolHost.of(peer)
                .joined(Paths.class)
                .map(paths -> paths.direct.get(connection.remote()))
                .orElse(Way.DIALED);
    }

    /**
     * Returns a human-readable explanation of why a connection is still relayed, based on the addresses and NATs of
     * both peers, with a suggested remedy.
     *
     * @return empty if the connection is direct, no traversal attempt has failed yet, or the remote peer does not
     *     report its NAT type
     */
    public static Optional<String> whyRelayed(Peer peer, Connection connection) {
        return ProtocolHost.of(peer)
                .joined(Paths.class)
                .filter(paths -> connection.relayed())
                .map(paths -> paths.obstacles.get(connection.remote()));
    }

    /** Records why a traversal attempt has failed. May be called from any thread. */
    void obstructed(PeerId peer, String why) {
        ifPresent(peer, () -> obstacles.put(peer, why));
    }

    /** Records that the direct connection uses a mapped port. May be called from any thread. */
    void mapped(PeerId peer) {
        ifPresent(peer, () -> direct.put(peer, Way.MAPPED));
    }

    private void ifPresent(PeerId peer, Runnable noting) {
        ProtocolHost joined = host;
        if (joined != null) {
            joined.home().execute(() -> {
                if (present.contains(peer)) {
                    noting.run();
                }
            });
        }
    }

    /**
     * Records that a hole punch with a peer is starting.
     *
     * @param sprayed whether many ports had to be probed
     */
    void punchStarted(PeerId peer, boolean sprayed) {
        if (present.contains(peer)) {
            punching.merge(peer, sprayed, Boolean::logicalOr);
        }
    }

    /**
     * Records a hole punch like {@link #punchStarted}, for a peer that is not connected yet. The caller must remove the record
     * later.
     */
    void punchExpected(PeerId peer) {
        punching.putIfAbsent(peer, false);
    }

    /** Removes the record of a hole punch. */
    void punchEnded(PeerId peer) {
        punching.remove(peer);
    }

    /** Records a successful hole punch. */
    void punched(HostConnection connection, boolean sprayed) {
        PeerId peer = connection.remote();
        punching.remove(peer);
        if (present.contains(peer)) {
            direct.put(peer, Way.punched(connection, sprayed));
        }
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    @Override
    public void connected(PeerId peer) {
        present.add(peer);
    }

    /**
     * Reclassifies a connection as dialed if the remote peer advertises the dialed address, because it then has no NAT
     * to traverse.
     */
    @Override
    public void identified(HostConnection connection, Identified identified) {
        if (connection.outbound()
                && !connection.relayed()
                && identified.message().listenAddresses().contains(connection.remoteAddress())) {
            direct.replace(connection.remote(), Way.PUNCHED, Way.DIALED);
            direct.replace(connection.remote(), Way.TCP_OPEN, Way.DIALED);
        }
    }

    /**
     * Records a new direct connection. This runs on the connection's event loop, so the peer may be gone before the
     * host's event loop handles it.
     */
    @Override
    public void opened(HostConnection connection) {
        ProtocolHost joined = host;
        if (joined != null && !connection.relayed()) {
            joined.home().execute(() -> recordDirect(connection));
        }
    }

    private void recordDirect(HostConnection connection) {
        PeerId peer = connection.remote();
        obstacles.remove(peer);
        Boolean sprayed = punching.get(peer);
        if (sprayed != null) {
            direct.put(peer, Way.punched(connection, sprayed));
        } else if (present.contains(peer)) {
            direct.putIfAbsent(peer, Way.DIALED);
        }
    }

    @Override
    public void disconnected(PeerId peer) {
        present.remove(peer);
        direct.remove(peer);
        obstacles.remove(peer);
        punching.remove(peer);
    }
}
