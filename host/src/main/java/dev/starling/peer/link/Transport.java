package dev.starling.peer.link;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;

/**
 * A way to connect: says which addresses it takes, and makes byte streams there. A world brings TCP and WebSockets, a protocol may
 * bring others ({@link dev.starling.peer.protocol.HostProtocol#transports}): a relay's over a stream of another connection, or
 * one whose links are {@link SecuredLink}s. All methods may be called from any thread.
 */
public interface Transport {
    /** Whether it can dial such an address, and listen there. */
    boolean dials(Multiaddr address);

    /** Loads what connections there need, so that the first one does not wait for it. May wait: not on a loop. */
    default void prepare(Multiaddr address) {}

    /**
     * Listens; returns when others can connect.
     *
     * @throws dev.starling.peer.PeerException BAD_ADDRESS when it is of another kind, CANNOT_BIND when it cannot be
     *     bound, CLOSED
     */
    Listening listen(Multiaddr address, LinkAcceptor acceptor);

    /**
     * Begins to connect; one of the two is called, once, unless it is cancelled first.
     *
     * @param address with the peer id that it was given with
     */
    Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure);

    /**
     * As {@link #dial}, but from a port on which this side listens wherever that can be: where the other side dials that port at this
     * moment, the firewalls before both take each for an answer.
     */
    default Dialing dialFromOwnPort(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, connected, failure);
    }

    /**
     * Meets somebody who dials us from that address at this very moment, where firewalls let in only answers. One connection comes of it:
     * where both sides can dial it is his or ours, otherwise his, which whoever listens gets.
     */
    default Dialing meet(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dialFromOwnPort(address, connected, failure);
    }

    /**
     * As {@link #dial}, but from just this port, which is free: routers let in there whom we dial, since something has passed both ways
     * before.
     */
    default Dialing dialFromPort(int port, Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dialFromOwnPort(address, connected, failure);
    }

    /** As {@link #dial}, but from this address of the machine, such as that of a tunnel, or not at all. */
    default Dialing dialFromAddress(IpAddress own, Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, connected, failure);
    }

    /** As {@link #dial}, but never from a port on which this side listens: so strangers come, to whom routers have let nothing out. */
    default Dialing dialFromAnyPort(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, connected, failure);
    }

    /** As {@link #dialFromAnyPort}; a transport that brings its own security shows a key that is not this peer's. */
    default Dialing dialUnnamed(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dialFromAnyPort(address, connected, failure);
    }
}
