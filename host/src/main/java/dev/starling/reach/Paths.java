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

/** How the connections of a host came to be, for those who show it. From any thread. */
public final class Paths implements HostProtocol {
    /** A way to a peer. */
    public enum Way {
        /** By way of a relay. */
        RELAYED,
        /** One side has dialed the other, and nothing was in between. */
        DIALED,
        /** Both have dialed at the same moment, through the routers before them. */
        TCP_OPEN,
        /** The same over UDP: one has dialed, and the other has opened his router for him. */
        PUNCHED,
        /** As punched, but it took many datagrams to find a port. */
        SPRAYED,
        /** One side has dialed a port that the other's router has mapped. */
        MAPPED;

        private static Way met(HostConnection connection, boolean sprayed) {
            return !connection.remoteAddress().has(MultiaddrProtocol.UDP) ? TCP_OPEN : sprayed ? SPRAYED : PUNCHED;
        }

        /** The name in JSON: lower case with dashes. */
        public String code() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private final Map<PeerId, Way> direct = new ConcurrentHashMap<>();
    private final Map<PeerId, String> obstacles = new ConcurrentHashMap<>();
    /** On the home loop, as all that follows. */
    private final Map<PeerId, Boolean> meeting = new HashMap<>();

    private final Set<PeerId> present = new HashSet<>();
    private volatile @Nullable ProtocolHost host;

    Paths() {}

    /** How a connection of this peer came to be. */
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
     * Why a connection still goes by a relay, by the addresses and NATs of both sides, and what helps; for people.
     *
     * @return empty for a direct one, before a search has failed, and where the other side does not tell what its NAT does
     */
    public static Optional<String> whyRelayed(Peer peer, Connection connection) {
        return ProtocolHost.of(peer)
                .joined(Paths.class)
                .filter(paths -> connection.relayed())
                .map(paths -> paths.obstacles.get(connection.remote()));
    }

    /** A search for a direct way has failed. From any thread. */
    void obstructed(PeerId peer, String why) {
        ifPresent(peer, () -> obstacles.put(peer, why));
    }

    /** The direct connection goes through a mapped port. From any thread. */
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
     * Both sides are about to dial each other.
     *
     * @param sprayed whether it took many datagrams to come to that
     */
    void meets(PeerId peer, boolean sprayed) {
        if (present.contains(peer)) {
            meeting.merge(peer, sprayed, Boolean::logicalOr);
        }
    }

    /** As {@link #meets}, for somebody who is not connected yet; whoever says so takes it back. */
    void expects(PeerId peer) {
        meeting.putIfAbsent(peer, false);
    }

    /** No longer. */
    void meetsNot(PeerId peer) {
        meeting.remove(peer);
    }

    /** They have, and it came to something. */
    void met(HostConnection connection, boolean sprayed) {
        PeerId peer = connection.remote();
        meeting.remove(peer);
        if (present.contains(peer)) {
            direct.put(peer, Way.met(connection, sprayed));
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

    /** Who listens just there, and tells everybody so, has nothing in front of him that had to be passed. */
    @Override
    public void identified(HostConnection connection, Identified said) {
        if (connection.outbound()
                && !connection.relayed()
                && said.message().listenAddresses().contains(connection.remoteAddress())) {
            direct.replace(connection.remote(), Way.PUNCHED, Way.DIALED);
            direct.replace(connection.remote(), Way.TCP_OPEN, Way.DIALED);
        }
    }

    /** On the connection's loop: the peer may be gone when the home loop comes to it. */
    @Override
    public void opened(HostConnection connection) {
        ProtocolHost joined = host;
        if (joined != null && !connection.relayed()) {
            joined.home().execute(() -> directly(connection));
        }
    }

    private void directly(HostConnection connection) {
        PeerId peer = connection.remote();
        obstacles.remove(peer);
        Boolean sprayed = meeting.get(peer);
        if (sprayed != null) {
            direct.put(peer, Way.met(connection, sprayed));
        } else if (present.contains(peer)) {
            direct.putIfAbsent(peer, Way.DIALED);
        }
    }

    @Override
    public void disconnected(PeerId peer) {
        present.remove(peer);
        direct.remove(peer);
        obstacles.remove(peer);
        meeting.remove(peer);
    }
}
