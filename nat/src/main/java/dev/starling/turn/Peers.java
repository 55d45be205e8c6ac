package dev.starling.turn;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides which peers the clients of a TURN server may exchange data with, so that they cannot reach the server's own
 * network or machine. At the relay address, only allocated ports are allowed, which lets two clients reach each other.
 * The machine's other addresses are forbidden.
 */
final class Peers {
    private IpAddress own;
    /** The addresses of the server's sockets and of its machine. */
    private final Set<IpAddress> listening = new HashSet<>();

    private final BitSet lent = new BitSet();

    /**
     * Creates the filter.
     *
     * @param own the IP address of relayed transport addresses; {@link IpAddress#ANY} for that of the first socket
     * @param local the addresses of the machine
     */
    Peers(IpAddress own, Collection<IpAddress> local) {
        listening.addAll(local);
        this.own = own;
    }

    void listensAt(IpAddress address) {
        listening.add(address);
        if (own.isAny()) {
            own = address;
        }
    }

    IpAddress own() {
        return own;
    }

    void lent(int port) {
        lent.set(port);
    }

    void returned(int port) {
        lent.clear(port);
    }

    /**
     * Returns whether a peer address is allowed. A server in a private network also serves private addresses, and a
     * server on loopback also serves its own machine. As in coturn, link-local addresses are forbidden, unless the
     * server itself has one, because cloud providers run their metadata services there.
     */
    boolean mayBe(IpAddress named) {
        IpAddress peer = named.leadsTo();
        return named.v4() == own.v4()
                && !peer.isAny()
                && !peer.isMulticastOrReserved()
                && (!isLinkLocal(peer) || isLinkLocal(own))
                && (peer.equals(own) || own.isLoopback() || !listening.contains(peer))
                && (!peer.isLoopback() || own.isLoopback())
                && (!peer.isPrivate() || own.isPrivate() || own.isLoopback());
    }

    /** Tests for 169.254/16 or fe80::/10. */
    private static boolean isLinkLocal(IpAddress ip) {
        byte[] bytes = ip.toArray();
        int first = (bytes[0] & 0xff) << 8 | (bytes[1] & 0xff);
        return ip.v4() ? first == 0xa9fe : (first & 0xffc0) == 0xfe80;
    }

    boolean mayBe(Endpoint peer) {
        return peer.port() != 0
                && mayBe(peer.ip())
                && (!peer.ip().equals(own) || own.isLoopback() || lent.get(peer.port()));
    }
}
