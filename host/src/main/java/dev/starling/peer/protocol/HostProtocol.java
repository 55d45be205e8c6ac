package dev.starling.peer.protocol;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.Pending;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A protocol that is plugged into a libp2p host, such as identify, Kademlia, gossipsub or circuit relay.
 *
 * <p>The host calls these methods on its event loop, one at a time, except for {@link #serves}, {@link #transports},
 * {@link #opened} and {@link #leave}. No method may block. If a notification throws a runtime exception, the host
 * reports and counts it, and other protocols are not affected.
 */
public interface HostProtocol {
    /**
     * Returns the services for inbound streams by protocol id, such as {@code /ipfs/kad/1.0.0}. Called once, on the
     * thread that adds the protocol.
     */
    default Map<String, StreamService> serves() {
        return Map.of();
    }

    /**
     * Returns additional transports, which take precedence over those of the world. Called once, before {@link #begin},
     * on the thread that adds the protocol. Their links must belong to the event loop of the connection that carries
     * them, or to {@link ProtocolHost#eventLoop()}.
     */
    default List<Transport> transports(ProtocolHost host) {
        return List.of();
    }

    /**
     * Called on the host's event loop when the protocol has been added, before all other notifications.
     * {@link #connected} is then called for each peer that is already connected.
     */
    default void begin(ProtocolHost host) {}

    /** Called on the host's event loop when the first connection to a peer has been established. */
    default void connected(PeerId peer) {}

    /** Called on the host's event loop when the last connection to a peer has closed. */
    default void disconnected(PeerId peer) {}

    /** Called on the host's event loop when a connection has closed, and another to the same peer remains. It may only set timers. */
    default void onPartialDisconnect(HostConnection closed) {}

    /**
     * Called on the host's event loop when a remote peer has sent or updated its identify information. This happens
     * only between {@link #connected} and {@link #disconnected}. It is not repeated for a protocol that is added later,
     * which reads {@link HostConnection#identified()} of the existing connections instead.
     */
    default void identified(HostConnection connection, Identified identified) {}

    /**
     * Called on the host's event loop when a peer cannot be reached at any known address. A protocol that can find more
     * addresses reports them to {@code search}, now or later.
     */
    default void search(PeerSearch search) {}

    /**
     * Returns a human-readable diagnosis and remedy after an application's dial got no response, or empty if this
     * protocol has nothing to add. Called on the host's event loop.
     *
     * @param addresses all addresses that were tried or are known
     */
    default Optional<String> explainDialFailure(Optional<PeerId> peer, List<Multiaddr> addresses) {
        return Optional.empty();
    }

    /**
     * Returns whether this protocol knows that peers in other networks can connect to this host now. Called on the
     * host's event loop.
     */
    default boolean makesReachable() {
        return false;
    }

    /**
     * Called on the <em>connection's</em> event loop when a new connection is established, so it can open streams
     * directly.
     */
    default void opened(HostConnection connection) {}

    /** Called on the host's event loop when the host's protocols or addresses have changed. */
    default void hostChanged() {}

    /**
     * Called on the thread that closes the host, before the connections close. A protocol can start cleanup that
     * involves other parties here, such as removing a port mapping. The host waits up to two seconds for it.
     *
     * @return a result that completes when the cleanup is done, or empty if there is nothing to wait for
     */
    default Optional<Pending<Boolean>> leave() {
        return Optional.empty();
    }

    /** Called last, on the host's event loop, when the host closes or the protocol is removed. */
    default void end() {}
}
