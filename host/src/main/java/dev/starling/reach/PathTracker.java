package dev.starling.reach;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.liveness.DirectConnections;
import dev.starling.internal.host.liveness.Liveness;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Records how each direct connection was established, and why hole punching has failed. */
final class PathTracker implements HostProtocol {
    private final Map<PeerId, PathKind> direct = new ConcurrentHashMap<>();
    private final Map<PeerId, String> obstacles = new ConcurrentHashMap<>();
    /** The hole punches in progress. This and the following set are confined to the host's event loop. */
    private final Map<PeerId, Boolean> punching = new HashMap<>();

    private final Set<PeerId> present = new HashSet<>();
    private volatile @Nullable ProtocolHost host;

    @Nullable
    PathKind directPath(PeerId peer) {
        return direct.get(peer);
    }

    @Nullable
    String obstacle(PeerId peer) {
        return obstacles.get(peer);
    }

    /**
     * Records why a traversal attempt has failed. An attempt also fails if the peer ends it because another method has succeeded, which shows
     * no obstacle. May be called from any thread.
     */
    void obstructed(PeerId peer, String why) {
        ifPresent(peer, () -> {
            ProtocolHost joined = Objects.requireNonNull(host);
            if (!DirectConnections.exist(joined, peer)) {
                obstacles.put(peer, why);
                joined.findProtocol(Liveness.class).ifPresent(liveness -> liveness.onPathsChanged(peer));
            }
        });
    }

    /** Records that the direct connection uses a mapped port. May be called from any thread. */
    void mapped(PeerId peer) {
        ifPresent(peer, () -> direct.put(peer, PathKind.MAPPED));
    }

    private void ifPresent(PeerId peer, Runnable noting) {
        ProtocolHost joined = host;
        if (joined != null) {
            joined.eventLoop().execute(() -> {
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
        // Several methods of hole punching can succeed at the same time.
        Objects.requireNonNull(host)
                .findProtocol(Liveness.class)
                .ifPresent(liveness -> liveness.closeIfRedundant(connection));
        if (present.contains(peer)) {
            direct.put(peer, PathKind.punched(connection, sprayed));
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
            direct.replace(connection.remote(), PathKind.PUNCHED, PathKind.DIALED);
            direct.replace(connection.remote(), PathKind.TCP_OPEN, PathKind.DIALED);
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
            joined.eventLoop().execute(() -> recordDirect(connection));
        }
    }

    private void recordDirect(HostConnection connection) {
        PeerId peer = connection.remote();
        obstacles.remove(peer);
        Boolean sprayed = punching.get(peer);
        if (sprayed != null) {
            direct.put(peer, PathKind.punched(connection, sprayed));
        } else if (present.contains(peer)) {
            direct.putIfAbsent(peer, PathKind.DIALED);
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
