package dev.starling.peer.protocol;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.Pending;
import dev.starling.peer.link.Transport;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A protocol that a host speaks with every peer: identify, Kademlia, gossipsub, a relay … Called on the host's home loop unless a
 * method says otherwise; must not block. What is thrown here is reported and counted, and harms nobody else.
 */
public interface HostProtocol {
    /** What others may open streams for, by protocol id such as {@code /ipfs/kad/1.0.0}; asked for once. */
    default Map<String, StreamService> serves() {
        return Map.of();
    }

    /**
     * Further ways to connect, which are asked before those of the world; asked for once, before {@link #begin}. Their links live on
     * the loop of the connection that carries them, or on {@link ProtocolHost#home()}.
     */
    default List<Transport> transports(ProtocolHost host) {
        return List.of();
    }

    /** The protocol has joined the host; comes first. Peers that are connected already are told next. */
    default void begin(ProtocolHost host) {}

    /** There is a connection with this peer now, where there was none. */
    default void connected(PeerId peer) {}

    /** The last connection with this peer has gone. */
    default void disconnected(PeerId peer) {}

    /**
     * The other side of a connection has said what it speaks and where it listens, at first or anew; between {@link #connected} and
     * {@link #disconnected}.
     */
    default void identified(HostConnection connection, Identified said) {}

    /** Somebody wants a connection with a peer that is not reached at any known address. Who knows more, or can find out, says so. */
    default void search(PeerSearch search) {}

    /**
     * An application has called for a peer, and nobody has answered: what may be in the way and what helps, for people.
     *
     * @param addresses all that were tried or are known
     */
    default Optional<String> whyUnreached(Optional<PeerId> peer, List<Multiaddr> addresses) {
        return Optional.empty();
    }

    /** Whether this protocol knows that peers in other networks can connect to this host now. */
    default boolean makesReachable() {
        return false;
    }

    /** A new connection is secure and kept. On the connection's loop. */
    default void opened(HostConnection connection) {}

    /** What the host serves has changed, or where it listens. */
    default void hostChanged() {}

    /**
     * The host is about to be closed. What has to be said to others than peers, such as to a router, is begun now; the host waits
     * for it, two seconds at most. On the thread that closes the host.
     *
     * @return resolved when it has been said; empty for nothing
     */
    default Optional<Pending<Boolean>> leave() {
        return Optional.empty();
    }

    /** The host is being closed, or the protocol was taken from it; the last call. */
    default void end() {}
}
