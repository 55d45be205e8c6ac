package dev.starling.net.tunnel;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.flow.TcpAlternative;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Moves a tunnel to Kubo from QUIC to TCP. Kubo resets a stream right after it has closed it. Over QUIC, that cancels
 * the data that is still in flight, so the end of a response is lost.
 */
final class TcpPreference {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Other tunnels to the same peer may still be checking their access on the QUIC connection. */
    private static final Duration CLOSE_DELAY = Duration.ofSeconds(2);

    /** A dial can delay a new stream by its timeout, so the attempts become rare if TCP is blocked. */
    private static final Duration RETRY_DELAY = Duration.ofMinutes(5);

    private static final int IMMEDIATE_ATTEMPTS = 2;

    private int attempts;
    private long attemptedNs;

    /** Returns a TCP connection to the same peer, or else the given connection. A later call repeats a dial that has failed. */
    Connection apply(Peer peer, Connection connection) {
        if (connection.relayed() || !connection.remoteAddress().has(MultiaddrProtocol.QUIC_V1)) {
            return connection;
        }
        Connection tcp = existingTcp(peer, connection).orElseGet(() -> dialIfDue(peer, connection));
        if (tcp.number() != connection.number()) {
            closeLater(peer, connection, tcp);
        }
        return tcp;
    }

    private static Optional<Connection> existingTcp(Peer peer, Connection quic) {
        return peer.connections().reversed().stream()
                .filter(one -> one.remote().equals(quic.remote()) && one.isOpen() && !one.relayed())
                .filter(one -> one.remoteAddress().has(MultiaddrProtocol.TCP))
                .findFirst();
    }

    /** Kubo admits only eight connections from one IPv4 address, which all processes of a home share. */
    private static void closeLater(Peer peer, Connection quic, Connection tcp) {
        LinkLoop loop = ProtocolHost.of(peer).eventLoop();
        loop.execute(() -> loop.timer(() -> {
                    if (tcp.isOpen()) {
                        quic.close();
                    }
                })
                .at(loop.nowNs() + CLOSE_DELAY.toNanos()));
    }

    private Connection dialIfDue(Peer peer, Connection quic) {
        LinkLoop loop = ProtocolHost.of(peer).eventLoop();
        if (attempts >= IMMEDIATE_ATTEMPTS && loop.nowNs() - attemptedNs < RETRY_DELAY.toNanos()) {
            return quic;
        }
        attempts++;
        attemptedNs = loop.nowNs();
        return dialTcp(peer, quic);
    }

    private static Connection dialTcp(Peer peer, Connection connection) {
        try {
            List<Multiaddr> tcp = connection.identified().await(TIMEOUT).stream()
                    .flatMap(identified ->
                            TcpAlternative.of(
                                    connection.remoteAddress(),
                                    identified.message().listenAddresses())
                                    .stream())
                    .toList();
            if (tcp.isEmpty()) {
                return connection;
            }
            // With a peer id, the host would also dial the QUIC addresses in its peer store.
            Connection other = peer.dialNewConnection(tcp, TIMEOUT);
            if (other.remote().equals(connection.remote())) {
                return other;
            }
            other.close();
            return connection;
        } catch (PeerException behindNat) {
            return connection;
        }
    }
}
