package dev.starling.net.tunnel;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.flow.TcpAlternative;
import java.time.Duration;
import java.util.List;

/**
 * Moves a tunnel to Kubo from QUIC to TCP. Kubo resets a stream right after it has closed it. Over QUIC, that cancels
 * the data that is still in flight, so the end of a response is lost.
 */
final class TcpPreference {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private TcpPreference() {}

    /** Returns a TCP connection to the same peer and IP address, or else the given connection. */
    static Connection apply(Peer peer, Connection connection) {
        if (connection.relayed() || !connection.remoteAddress().has(MultiaddrProtocol.QUIC_V1)) {
            return connection;
        }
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
