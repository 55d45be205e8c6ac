package dev.starling.peerstore;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import java.util.Optional;

/**
 * Which addresses we take from others (attack notes, 8.4): whoever could make us connect to anything could use us to reach
 * what only we can reach. So a peer on the public network tells us public addresses, one on a private network also private
 * ones, and only one on this machine tells us of this machine. Well-known services are nobody's peer.
 */
final class ToldAddress {
    private static final int FIRST_FREE_PORT = 1024;

    private ToldAddress() {}

    /** @param teller whose word it is, as we see him; empty: our own */
    static boolean acceptable(Multiaddr address, Optional<IpAddress> teller) {
        Optional<Endpoint> endpoint = address.endpoint();
        if (endpoint.isEmpty()) {
            return switch (address.components().getFirst().protocol()) {
                case P2P -> false;
                // A zone or a path has a meaning only on the machine that names it, and a zone may precede any IP
                // address.
                case IP6ZONE, UNIX -> teller.isEmpty();
                // The dialer applies this rule again to each address that a DNS name resolves to.
                default -> true;
            };
        }
        IpAddress ip = endpoint.get().ip().leadsTo();
        int port = endpoint.get().port();
        if (ip.isAny() || ip.isMulticastOrReserved() || port == 0) {
            return false;
        }
        if (teller.isEmpty()) {
            return true;
        }
        if (port < FIRST_FREE_PORT && port != 80 && port != 443) {
            return false;
        }
        IpAddress from = teller.get().leadsTo();
        if (ip.isLoopback()) {
            return from.isLoopback();
        }
        if (ip.isPrivate()) {
            return from.isPrivate() || from.isLoopback();
        }
        return isOfLabs(ip) ? isOfLabs(from) : !special(ip);
    }

    /** 198.18/15 (RFC 2544), of which labs make their internet: peers live there for those who are there themselves. */
    private static boolean isOfLabs(IpAddress ip) {
        return ip.v4() && ip.ipv4() >>> 17 == 0xc612 >>> 1;
    }

    /** Blocks for documentation and protocols of their own (RFC 6890), where no peer lives. */
    private static boolean special(IpAddress ip) {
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
