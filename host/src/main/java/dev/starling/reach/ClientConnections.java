package dev.starling.reach;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.libp2p.relay.RelayCodec;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Selects the connection on which a relay reaches a client. Runs on the host's event loop unless a method states otherwise. */
final class ClientConnections {
    /**
     * The age from which a connection counts as lasting. js-libp2p makes its AutoNAT dial-backs under its own id and
     * closes them after sending the nonce.
     */
    private static final long LASTING_NS = 5 * SECOND;

    private final Supplier<ProtocolHost> host;
    /** The number of each peer's lasting connection: that of its latest reservation, or a newer one that has become old enough since. */
    private final Map<PeerId, Long> lasting = new HashMap<>();

    ClientConnections(Supplier<ProtocolHost> host) {
        this.host = host;
    }

    /** Runs on the connection's event loop. */
    void onOpened(HostConnection connection) {
        LinkLoop home = host.get().eventLoop();
        home.execute(() -> home.timer(() -> markLasting(connection)).at(home.nowNs() + LASTING_NS));
    }

    /** A client reserves again on an older connection if a newer one has failed. */
    void onReserved(HostConnection connection) {
        if (connection.isOpen()) {
            lasting.put(connection.remote(), connection.number());
        }
    }

    private void markLasting(HostConnection connection) {
        if (connection.isOpen() && !connection.relayed()) {
            lasting.merge(connection.remote(), connection.number(), Math::max);
        }
    }

    void onDisconnected(PeerId peer) {
        lasting.remove(peer);
    }

    /** Returns the direct connections to a peer. */
    List<HostConnection> all(PeerId peer) {
        return host.get().connections().stream()
                .filter(one -> one.remote().equals(peer) && !one.relayed())
                .toList();
    }

    /** Returns whether a client has made a newer lasting connection than this one. */
    boolean isReplaced(HostConnection connection) {
        return !connection.outbound() && connection.number() < lasting.getOrDefault(connection.remote(), -1L);
    }

    /** Returns the lasting connection to a peer, unless the host has superseded it. If the peer has reconnected, an older one may have failed. */
    Optional<HostConnection> preferred(PeerId peer) {
        return all(peer).stream()
                .filter(HostConnection::isOpen)
                .max(Comparator.comparing(ClientConnections::mayAcceptCircuits)
                        .thenComparing(one -> InternalConnection.of(one)
                                .replacement()
                                .filter(next -> !next.relayed())
                                .isEmpty())
                        .thenComparing(one -> one.outbound() || one.number() <= lasting.getOrDefault(peer, -1L))
                        .thenComparingLong(HostConnection::number));
    }

    /** A second process with the same identity may only dial. It then does not announce the stop protocol. */
    private static boolean mayAcceptCircuits(HostConnection connection) {
        return !connection.identified().isDone() || connection.supportsProtocol(RelayCodec.STOP.protocol());
    }
}
