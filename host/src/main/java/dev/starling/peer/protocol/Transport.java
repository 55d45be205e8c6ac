package dev.starling.peer.protocol;

import dev.starling.encoding.Multiaddr;

/**
 * A transport of byte streams, which the host secures and multiplexes. It dials and listens on the addresses that it supports. A world provides TCP and WebSockets. A
 * protocol can add more with {@link dev.starling.peer.protocol.HostProtocol#transports}, such as circuit relay over the
 * stream of another connection.
 *
 * <p>All methods may be called from any thread. A {@link LinkAcceptor} is called on the event loop of the new link, and
 * a {@link Dialing.Failure} on the host's event loop.
 */
public interface Transport {
    /** Returns whether this transport can dial and listen on the address. Must not block. */
    boolean dials(Multiaddr address);

    /**
     * Preloads the resources for this kind of address, so that the first connection is not delayed. May block, so do
     * not call it on an event loop.
     */
    default void prepare(Multiaddr address) {}

    /**
     * Starts listening and returns when others can connect.
     *
     * @throws dev.starling.peer.PeerException with {@code BAD_ADDRESS} if the address is not supported,
     *     {@code CANNOT_BIND} if it cannot be bound, or {@code CLOSED}
     */
    Listening listen(Multiaddr address, LinkAcceptor acceptor);

    /**
     * Starts to dial without blocking. Unless the dial is cancelled, exactly one callback is called, once.
     *
     * @param address the address, including the peer id if one is known
     */
    Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure);
}
