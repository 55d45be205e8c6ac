package dev.starling.dht;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.peerstore.PeerBook;
import java.util.Optional;

/** Which addresses of others a network is for. */
record Addresses(boolean privateToo) {
    private static final Multiaddr HERE = Multiaddr.parse("/ip4/127.0.0.1/tcp/4001");
    private static final Multiaddr ANYWHERE = Multiaddr.parse("/p2p-circuit");

    /** Whether others may be sent there, and we by others. */
    boolean mayBeDialed(Multiaddr address) {
        return PeerBook.acceptable(address, teller());
    }

    /** Who might have told of an address, as far as it decides on where that may lead. */
    Optional<IpAddress> teller() {
        return privateToo ? Optional.of(IpAddress.LOOPBACK) : PeerBook.ANYBODY;
    }

    /** The same as {@link #teller}, which is never empty. */
    IpAddress source() {
        return teller().orElseThrow();
    }

    /** Where those are seen whom our addresses have to be of use to. */
    Multiaddr audience() {
        return privateToo ? HERE : ANYWHERE;
    }

    /** In a home or on one machine everybody has the same network; elsewhere nobody has many. */
    boolean isCounted(IpAddress ip) {
        return !privateToo || !(ip.isLoopback() || ip.isPrivate());
    }

    /** Where somebody is seen. */
    static Optional<IpAddress> seenAt(Multiaddr address) {
        return address.endpoint().map(Endpoint::ip);
    }
}
