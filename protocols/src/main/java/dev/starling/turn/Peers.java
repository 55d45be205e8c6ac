package dev.starling.turn;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.BitSet;

/**
 * Whom clients may talk to by way of a server: nobody gets into its own network or machine. At its own address only the ports count that
 * it has lent, so that two of its clients find each other.
 */
final class Peers {
    private IpAddress own;
    private final BitSet lent = new BitSet();

    /** @param own where others reach what is lent; {@link IpAddress#ANY} to take the first address that is told */
    Peers(IpAddress own) {
        this.own = own;
    }

    void listensAt(IpAddress address) {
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

    /** A server in a private network serves that one too, and one on loopback its machine. */
    boolean mayBe(IpAddress named) {
        IpAddress peer = named.leadsTo();
        return named.v4() == own.v4()
                && !peer.isAny()
                && !peer.isMulticastOrReserved()
                && (!peer.isLoopback() || own.isLoopback())
                && (!peer.isPrivate() || own.isPrivate() || own.isLoopback());
    }

    boolean mayBe(Endpoint peer) {
        return peer.port() != 0
                && mayBe(peer.ip())
                && (!peer.ip().equals(own) || own.isLoopback() || lent.get(peer.port()));
    }
}
