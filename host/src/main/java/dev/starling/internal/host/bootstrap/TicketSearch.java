package dev.starling.internal.host.bootstrap;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.PeerSearch;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;

/** Contributes a ticket's hints to the host's search for that peer. */
public record TicketSearch(
        Peer peer, PeerId wanted, List<Multiaddr> addresses, List<Multiaddr> bootstrap, Duration timeout)
        implements HostProtocol {
    @Override
    public void search(PeerSearch search) {
        if (!search.peer().equals(wanted)) {
            return;
        }
        ProtocolHost host = ProtocolHost.of(peer);
        for (Multiaddr node : bootstrap) {
            // The host dials its own bootstrap peers anyway.
            if (!host.bootstrap().contains(node)) {
                Runnable done = search.beginLookup();
                host.spawn("ticket", () -> {
                    meet(host, node);
                    host.eventLoop().execute(done);
                });
            }
        }
        search.found(
                addresses.stream().map(address -> address.withPeerId(wanted)).toList());
    }

    /** Connects to a bootstrap peer. If identify shows that it is a relay, the search asks it for the peer. */
    private void meet(ProtocolHost host, Multiaddr node) {
        try {
            Connection connection = peer.connect(List.of(node), timeout);
            connection.identified().await(timeout);
            // An address without a peer id gets a new connection in each search, and an absent peer is searched for
            // without end.
            if (node.peerId().isEmpty()
                    && host.connections().stream()
                            .anyMatch(one -> one.remote().equals(connection.remote())
                                    && one.number() < connection.number()
                                    && one.isOpen()
                                    && !one.relayed())) {
                connection.close();
            }
        } catch (PeerException unreachable) {
            host.incrementCounter("ticket-bootstrap-unreachable");
        }
    }
}
