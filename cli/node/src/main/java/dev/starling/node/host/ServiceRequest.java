package dev.starling.node.host;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.Optional;

/**
 * A service of another peer, and how to connect to it.
 *
 * @param peer a ticket, a peer id or a multiaddr
 * @param timeout the time limit for finding the peer
 * @param resumeTimeout how long a connection waits for the network, or empty for the host's setting
 */
public record ServiceRequest(String peer, String name, Duration timeout, Optional<Duration> resumeTimeout) {
    public ServiceRequest(String peer, String name, Duration timeout) {
        this(peer, name, timeout, Optional.empty());
    }

    /** Returns the peer's ticket, or empty for an address without a peer id. */
    Optional<Ticket> ticket() {
        return peer.startsWith("/") && Multiaddr.parse(peer).peerId().isEmpty()
                ? Optional.empty()
                : Optional.of(Ticket.parse(peer));
    }

    Optional<PeerId> peerId() {
        return ticket().map(Ticket::peerId);
    }
}
