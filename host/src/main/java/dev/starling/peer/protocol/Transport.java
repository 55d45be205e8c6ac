package dev.starling.peer.protocol;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;

/**
 * A libp2p transport, which dials and listens on the addresses that it supports. A world provides TCP and WebSockets. A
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

    /**
     * Dials like {@link #dial} an address that a remote peer may have supplied. It could belong to a third party, so a
     * transport may send less to it until it responds.
     */
    default Dialing dialUntrusted(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, connected, failure);
    }

    /**
     * Dials like {@link #dial}, but from a listening port if possible. If the remote peer dials that port at the same
     * time, the NATs and firewalls on both sides treat the inbound packets as responses.
     */
    default Dialing dialFromListenPort(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, connected, failure);
    }

    /**
     * Performs the passive side of a hole punch with a peer that is dialing this host from {@code address} at the same
     * time. One connection results. With TCP simultaneous open, it comes from either dial. With other transports, it is
     * the remote peer's dial, which the listener accepts.
     */
    default Dialing acceptHolePunch(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dialFromListenPort(address, connected, failure);
    }

    /**
     * Dials like {@link #dial}, but from the given free local port. Use this if earlier traffic from that port has
     * already opened a NAT mapping to the address.
     */
    default Dialing dialFromPort(int port, Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dialFromListenPort(address, connected, failure);
    }

    /**
     * Dials like {@link #dial}, but only from the given local IP address, such as that of a VPN interface. The default
     * implementation ignores that address.
     */
    default Dialing dialFromAddress(
            IpAddress localIp, Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, connected, failure);
    }

    /**
     * Dials like {@link #dial}, but never from a listening port. The remote NAT then sees an unsolicited connection
     * that matches none of its mappings.
     */
    default Dialing dialFromAnyPort(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, connected, failure);
    }

    /**
     * Dials like {@link #dialFromAnyPort}. A transport with built-in security authenticates with a key other than this
     * peer's.
     */
    default Dialing dialAnonymously(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dialFromAnyPort(address, connected, failure);
    }
}
