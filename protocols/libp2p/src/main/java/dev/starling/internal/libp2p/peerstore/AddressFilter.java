package dev.starling.internal.libp2p.peerstore;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import java.util.Optional;

/**
 * Decides which addresses are accepted from other peers. Without this filter, an attacker could make us dial hosts that
 * only we can reach (server-side request forgery).
 *
 * <p>A peer on the internet may report public addresses, a peer on a private network may also report private ones, and
 * only a peer on this machine may report loopback addresses. Well-known ports other than 80 and 443 are rejected.
 */
public final class AddressFilter {
    private static final int FIRST_FREE_PORT = 1024;

    private AddressFilter() {}

    /**
     * Returns whether the address may be accepted.
     *
     * @param reporter the observed IP address of the source, or empty for local information
     */
    public static boolean acceptable(Multiaddr address, Optional<IpAddress> reporter) {
        Optional<Endpoint> endpoint = address.endpoint();
        if (endpoint.isEmpty()) {
            return switch (address.components().getFirst().protocol()) {
                case P2P -> false;
                // A zone or a path has a meaning only on the machine that names it, and a zone may precede any IP
                // address.
                case IP6ZONE, UNIX -> reporter.isEmpty();
                // The dialer applies this rule again to each address that a DNS name resolves to.
                default -> true;
            };
        }
        IpAddress ip = endpoint.get().ip().unwrapIpv4();
        int port = endpoint.get().port();
        if (ip.isWildcard() || ip.isMulticastOrReserved() || port == 0) {
            return false;
        }
        if (reporter.isEmpty()) {
            return true;
        }
        if (port < FIRST_FREE_PORT && port != 80 && port != 443) {
            return false;
        }
        IpAddress from = reporter.get().unwrapIpv4();
        if (ip.isLoopback()) {
            return from.isLoopback();
        }
        if (ip.isPrivate()) {
            return from.isPrivate() || from.isLoopback();
        }
        return isBenchmarking(ip) ? isBenchmarking(from) : !isSpecialPurpose(ip);
    }

    /**
     * Tests for the benchmarking range 198.18/15 (RFC 2544), which labs use as their internet. It is accepted only from
     * sources in the same range.
     */
    private static boolean isBenchmarking(IpAddress ip) {
        return ip.v4() && ip.ipv4() >>> 17 == 0xc612 >>> 1;
    }

    /** Tests for the documentation and protocol assignment blocks (RFC 6890), which contain no peers. */
    private static boolean isSpecialPurpose(IpAddress ip) {
        if (!ip.v4()) {
            return ip.high() >>> 32 == 0x20010db8L;
        }
        int bits = ip.ipv4();
        return bits >>> 24 == 0
                || bits >>> 8 == 0xc00000
                || bits >>> 8 == 0xc00002
                || bits >>> 8 == 0xc63364
                || bits >>> 8 == 0xcb0071;
    }
}
