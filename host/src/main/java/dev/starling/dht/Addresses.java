package dev.starling.dht;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.peerstore.PeerBook;
import java.util.Optional;

/** Decides which remote addresses a DHT accepts: only public ones, or also private and loopback ones. */
record Addresses(boolean privateToo) {
    private static final Multiaddr HERE = Multiaddr.parse("/ip4/127.0.0.1/tcp/4001");
    private static final Multiaddr ANYWHERE = Multiaddr.parse("/p2p-circuit");

    /** Returns whether this node may dial the address and pass it on to other nodes. */
    boolean mayBeDialed(Multiaddr address) {
        return PeerBook.acceptable(address, teller());
    }

    /**
     * Returns the source that {@link PeerBook#acceptable} should assume. A loopback source permits private addresses.
     */
    Optional<IpAddress> teller() {
        return privateToo ? Optional.of(IpAddress.LOOPBACK) : PeerBook.ANYBODY;
    }

    /** Returns the value of {@link #teller}, which is never empty. */
    IpAddress source() {
        return teller().orElseThrow();
    }

    /** Returns a representative address of the nodes that must be able to use this node's advertised addresses. */
    Multiaddr audience() {
        return privateToo ? HERE : ANYWHERE;
    }

    /**
     * Returns whether per-subnet limits apply to an address. In a private DHT, local nodes all share one subnet and are
     * exempt.
     */
    boolean isCounted(IpAddress ip) {
        return !privateToo || !(ip.isLoopback() || ip.isPrivate());
    }

    /** Returns the IP address in a remote multiaddr, if it has one. */
    static Optional<IpAddress> seenAt(Multiaddr address) {
        return address.endpoint().map(Endpoint::ip);
    }
}
