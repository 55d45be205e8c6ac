package dev.starling.internal.host.libp2p.identify;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import java.util.Optional;

/**
 * The network scope of a remote peer, which determines the addresses that it can use. For a distant peer, a loopback
 * address points to its own machine. A private address, such as that of a container bridge, points to an unrelated
 * device.
 *
 * @param distance how close the peer is
 * @param range the private address range that a local peer shares with this host
 */
record NetworkScope(Distance distance, int range) {
    /** The distance of a peer. */
    enum Distance {
        THIS_MACHINE,
        PRIVATE_NETWORK,
        ANYWHERE
    }

    private static final NetworkScope HERE = new NetworkScope(Distance.THIS_MACHINE, 0);
    private static final NetworkScope ANYONE = new NetworkScope(Distance.ANYWHERE, 0);

    /** Returns the scope of a peer with this remote address. The location of a relayed peer is unknown. */
    static NetworkScope at(Multiaddr observed) {
        return observed.has(MultiaddrProtocol.P2P_CIRCUIT)
                ? ANYONE
                : ip(observed).map(NetworkScope::of).orElse(ANYONE);
    }

    private static NetworkScope of(IpAddress ip) {
        return ip.isLoopback() ? HERE : ip.isPrivate() ? new NetworkScope(Distance.PRIVATE_NETWORK, range(ip)) : ANYONE;
    }

    private static Optional<IpAddress> ip(Multiaddr address) {
        return address.endpoint().map(Endpoint::ip);
    }

    /**
     * Returns a number that is equal for addresses in the same private range: 10/8, 172.16/12, 192.168/16, 100.64/10,
     * 169.254/16, fc00::/7 or fe80::/10.
     */
    private static int range(IpAddress ip) {
        return ip.v4() ? ip.ipv4() >>> 24 : (int) (ip.high() >>> 54) | 1 << 30;
    }

    /**
     * Returns whether a peer in this scope can use the address. A relay address is judged by the relay's IP address,
     * and a DNS name is always usable.
     */
    boolean canUse(Multiaddr address) {
        NetworkScope needed = ip(address).map(NetworkScope::of).orElse(ANYONE);
        return switch (needed.distance) {
            case ANYWHERE -> true;
            case PRIVATE_NETWORK -> distance == Distance.THIS_MACHINE || equals(needed);
            case THIS_MACHINE -> distance == Distance.THIS_MACHINE;
        };
    }
}
