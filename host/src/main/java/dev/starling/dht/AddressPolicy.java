package dev.starling.dht;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.libp2p.PeerBook;
import java.util.Optional;

/** Decides which remote addresses a DHT accepts: only public ones, or also private and loopback ones. */
record AddressPolicy(boolean allowsPrivate) {
    private static final Multiaddr LOOPBACK_AUDIENCE = Multiaddr.parse("/ip4/127.0.0.1/tcp/4001");
    private static final Multiaddr PUBLIC_AUDIENCE = Multiaddr.parse("/p2p-circuit");

    /** Returns whether this node may dial the address and pass it on to other nodes. */
    boolean mayBeDialed(Multiaddr address) {
        return PeerBook.acceptable(address, assumedSource());
    }

    /**
     * Returns the source that {@link PeerBook#acceptable} should assume. A loopback source permits private addresses.
     */
    Optional<IpAddress> assumedSource() {
        return allowsPrivate ? Optional.of(IpAddress.LOOPBACK) : PeerBook.UNKNOWN_SOURCE;
    }

    /** Returns the value of {@link #assumedSource}, which is never empty. */
    IpAddress source() {
        return assumedSource().orElseThrow();
    }

    /** Returns a representative address of the nodes that must be able to use this node's advertised addresses. */
    Multiaddr audience() {
        return allowsPrivate ? LOOPBACK_AUDIENCE : PUBLIC_AUDIENCE;
    }

    /**
     * Returns whether per-subnet limits apply to an address. In a private DHT, local nodes all share one subnet and are
     * exempt.
     */
    boolean isSubnetLimited(IpAddress ip) {
        return !allowsPrivate || !(ip.isLoopback() || ip.isPrivate());
    }

    /** Returns the IP address in a remote multiaddr, if it has one. */
    static Optional<IpAddress> observedIp(Multiaddr address) {
        return address.endpoint().map(Endpoint::ip);
    }
}
