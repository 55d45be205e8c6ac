package dev.starling.peer.streams.self;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import java.util.Optional;

/**
 * To whom an address is of use. A loopback address leads strangers to themselves, and one of a private network, a container's
 * bridge among them, to somebody else's printer.
 *
 * @param reach how near it is
 * @param range of a neighbour: which private network it shares with us
 */
record Audience(Reach reach, int range) {
    /** How near somebody is. */
    enum Reach {
        THIS_MACHINE,
        PRIVATE_NETWORK,
        ANYWHERE
    }

    private static final Audience HERE = new Audience(Reach.THIS_MACHINE, 0);
    private static final Audience ANYONE = new Audience(Reach.ANYWHERE, 0);

    /** Whoever is seen at this address; over a relay nobody knows where the other side is. */
    static Audience at(Multiaddr observed) {
        return observed.has(MultiaddrProtocol.P2P_CIRCUIT)
                ? ANYONE
                : ip(observed).map(Audience::of).orElse(ANYONE);
    }

    private static Audience of(IpAddress ip) {
        return ip.isLoopback() ? HERE : ip.isPrivate() ? new Audience(Reach.PRIVATE_NETWORK, range(ip)) : ANYONE;
    }

    private static Optional<IpAddress> ip(Multiaddr address) {
        return address.endpoint().map(Endpoint::ip);
    }

    /** Equal for addresses of one of the private ranges: 10/8, 172.16/12, 192.168/16, 100.64/10, 169.254/16, fc00::/7, fe80::/10. */
    private static int range(IpAddress ip) {
        return ip.v4() ? ip.ipv4() >>> 24 : (int) (ip.high() >>> 54) | 1 << 30;
    }

    /** Whether such an address may lead them to us. A relayed one is judged by where the relay is, a name always may. */
    boolean canUse(Multiaddr address) {
        Audience needed = ip(address).map(Audience::of).orElse(ANYONE);
        return switch (needed.reach) {
            case ANYWHERE -> true;
            case PRIVATE_NETWORK -> reach == Reach.THIS_MACHINE || equals(needed);
            case THIS_MACHINE -> reach == Reach.THIS_MACHINE;
        };
    }
}
