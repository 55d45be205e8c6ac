package dev.starling.transfer;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.relay.RelayCodec;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Adds circuit addresses through this host's bootstrap relays to the addresses of the other side.
 *
 * <p>A circuit address contains the relay's peer id, but the other side lists its addresses as soon as it starts. If
 * its bootstrap address has no peer id, as with {@code HOST:PORT}, it therefore cannot list the relay at which it is
 * about to make a reservation. Both sides normally use the same relay.
 */
final class BootstrapRelays {
    private static final Multiaddr CIRCUIT = Multiaddr.parse("/p2p-circuit");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration LOOP_TIMEOUT = Duration.ofSeconds(5);
    private static final int RELAYS_MAX = 4;

    private BootstrapRelays() {}

    /**
     * Returns the addresses at which to dial a peer. They are unchanged if the peer does not listen or has listed a
     * relay itself.
     *
     * @param timeout how long to wait for the first connection to a bootstrap peer
     */
    static List<Multiaddr> addTo(List<Multiaddr> listed, PeerId peer, ProtocolHost host, Duration timeout) {
        if (listed.isEmpty()
                || host.bootstrap().isEmpty()
                || listed.stream().anyMatch(address -> address.has(MultiaddrProtocol.P2P_CIRCUIT))) {
            return listed;
        }
        List<HostConnection> connections = bootstrapConnections(host);
        for (long left = timeout.dividedBy(POLL_INTERVAL); connections.isEmpty() && left > 0; left--) {
            host.pending().await(POLL_INTERVAL);
            connections = bootstrapConnections(host);
        }
        Stream<Multiaddr> circuits = connections.stream()
                .filter(relay -> relay.speaks(RelayCodec.HOP.protocol())
                        && !relay.remote().equals(peer))
                .limit(RELAYS_MAX)
                .map(relay -> relay.remoteAddress()
                        .withPeerId(relay.remote())
                        .encapsulate(CIRCUIT)
                        .withPeerId(peer));
        return Stream.concat(circuits, listed.stream()).toList();
    }

    /** Returns the direct connections to bootstrap peers on which identify has finished. */
    private static List<HostConnection> bootstrapConnections(ProtocolHost host) {
        Pending<List<HostConnection>> found = host.pending();
        host.home()
                .execute(() -> found.complete(host.connections().stream()
                        .filter(one -> one.isOpen() && !one.relayed() && host.beginsWith(one.remote()))
                        .filter(one -> one.identified().isDone())
                        .toList()));
        return found.await(LOOP_TIMEOUT).orElse(List.of());
    }
}
