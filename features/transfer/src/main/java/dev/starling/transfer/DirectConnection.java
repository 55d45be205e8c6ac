package dev.starling.transfer;

import dev.starling.internal.host.liveness.DirectConnections;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Optional;

/**
 * Waits for hole punching before a transfer starts, because a stream stays on the connection on which it was opened.
 */
final class DirectConnection {
    /** The usual timeout, which suffices to find the port of a symmetric NAT. */
    static final Duration TIMEOUT = Duration.ofSeconds(6);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private DirectConnection() {}

    /**
     * Returns the connection if it is direct, and otherwise waits for a direct one. The result is empty after the
     * timeout.
     */
    static Optional<Connection> await(Peer peer, Connection first, Duration timeout) {
        Optional<Connection> direct = first.relayed() ? Optional.empty() : Optional.of(first);
        for (long left = timeout.dividedBy(POLL_INTERVAL); direct.isEmpty() && left > 0; left--) {
            ProtocolHost.of(peer).pending().await(POLL_INTERVAL);
            direct = DirectConnections.oldest(peer, first.remote());
        }
        return direct;
    }
}
