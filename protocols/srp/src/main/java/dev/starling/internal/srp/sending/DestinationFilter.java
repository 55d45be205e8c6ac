package dev.starling.internal.srp.sending;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Filters the destinations that other peers supply. A spoofed source or an address in a packet body must not make this
 * peer send to service ports, to broadcast or multicast addresses, or into networks that only this peer can reach.
 */
public final class DestinationFilter {
    private static final int PORT_MIN = 1024;
    /** The allowed ports below 1024, which peers use to pass restrictive firewalls: DNS, HTTP, NTP and QUIC. */
    private static final Set<Integer> ALLOWED_LOW_PORTS = Set.of(53, 80, 123, 443);

    private DestinationFilter() {}

    /**
     * Returns whether a port that a peer has named may be contacted. A datagram from any port is answered regardless.
     */
    public static boolean dialable(int port) {
        return port >= PORT_MIN || ALLOWED_LOW_PORTS.contains(port);
    }

    /**
     * Returns whether a response may be sent to a datagram's claimed source. {@link AmplificationLimiter} limits its volume.
     *
     * @param local the local socket's address; a socket that is bound to a specific non-loopback address cannot receive
     *     from loopback
     */
    public static boolean answerable(Endpoint to, @Nullable Endpoint local) {
        IpAddress ip = to.ip();
        boolean foreignLoopback = ip.isLoopback()
                && local != null
                && !local.ip().isLoopback()
                && !local.ip().isWildcard();
        return to.port() > 0 && !ip.isWildcard() && !ip.isMulticastOrReserved() && !foreignLoopback;
    }

    /**
     * Returns whether an address that another peer has named may be contacted. A private or special-purpose address is
     * allowed only if this peer or the naming peer is in the same network.
     *
     * @param by the validated endpoint of the naming peer, or null
     * @param local the local socket's address
     * @param seen this peer's observed public endpoint
     */
    public static boolean dialable(
            Endpoint to, @Nullable Endpoint by, @Nullable Endpoint local, @Nullable Endpoint seen) {
        IpAddress ip = to.ip();
        if (!dialable(to.port()) || !answerable(to, local)) {
            return false;
        }
        if (ip.isLoopback()) {
            return local != null && local.ip().isLoopback();
        }
        return !special(ip) || sameNetwork(ip, by) || sameNetwork(ip, local) || sameNetwork(ip, seen);
    }

    /**
     * Returns whether an address is private, link-local, or reserved by RFC 6890 for purposes other than public hosts.
     */
    private static boolean special(IpAddress ip) {
        if (ip.isPrivate() || !ip.v4()) {
            return ip.isPrivate();
        }
        int bits = ip.ipv4();
        return bits >>> 24 == 0
                || within(bits, 0xc0000000, 24)
                || within(bits, 0xc0000200, 24)
                || within(bits, 0xc6120000, 15)
                || within(bits, 0xc6336400, 24)
                || within(bits, 0xcb007100, 24);
    }

    private static boolean within(int bits, int network, int length) {
        return (bits ^ network) >>> (32 - length) == 0;
    }

    /** Returns whether two addresses share a /16, or a /64 for IPv6, which approximates the same site. */
    private static boolean sameNetwork(IpAddress ip, @Nullable Endpoint other) {
        if (other == null || ip.v4() != other.ip().v4()) {
            return false;
        }
        return ip.v4()
                ? (ip.ipv4() ^ other.ip().ipv4()) >>> 16 == 0
                : ip.prefix().equals(other.ip().prefix());
    }
}
