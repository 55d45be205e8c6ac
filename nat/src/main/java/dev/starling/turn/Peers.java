package dev.starling.turn;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * Whom clients may talk to by way of a server: nobody gets into its own network or machine. At its own address only the ports count that
 * it has lent, so that two of its clients find each other; at its other addresses none.
 */
final class Peers {
    private IpAddress own;
    /** The addresses of the server's sockets and of its machine. */
    private final Set<IpAddress> listening = new HashSet<>();

    private final BitSet lent = new BitSet();

    /**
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
     * A server in a private network serves that one too, and one on loopback its machine. What is on the link alone is served by none,
     * as by coturn: a rented machine has its provider's services there.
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

    /** 169.254/16 or fe80::/10. */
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
