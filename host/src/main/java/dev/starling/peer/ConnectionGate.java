package dev.starling.peer;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import java.util.Optional;

/**
 * A filter that lets the application reject libp2p connections, set with {@link PeerOptions#gate(ConnectionGate)}. The
 * host consults it before dialing an address, before the handshake of an inbound connection, and after the handshake of
 * every connection.
 *
 * <p>The gate runs on the host's event loop, one call at a time, and must not block. If it throws, the connection is
 * rejected.
 */
@FunctionalInterface
public interface ConnectionGate {
    /**
     * Returns whether the connection may proceed. An allow-list of peer ids must return true while {@code peer} is
     * empty, because it is consulted again after the handshake.
     *
     * @param remote the remote address
     * @param peer the expected peer before a dial, or the authenticated peer after the handshake; empty if it is not
     *     yet known
     * @param outbound whether the local peer dials the connection
     */
    boolean permits(Multiaddr remote, Optional<PeerId> peer, boolean outbound);
}
