package dev.starling.internal.host.listen;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.List;

/** The addresses on which a program listens if its user has named none. */
public final class DualStack {
    /** A free port on all interfaces. */
    public static final Endpoint ALL_INTERFACES = new Endpoint(IpAddress.ANY, 0);

    /** A free port on loopback. */
    public static final Endpoint LOOPBACK = new Endpoint(IpAddress.LOOPBACK, 0);

    /** The IPv6 wildcard address. A UDP socket that is bound to it serves IPv4 too. */
    public static final IpAddress ANY_IPV6 = IpAddress.parse("::");

    private DualStack() {}

    /** Returns whether a machine with these addresses can reach others over IPv6. */
    public static boolean hasIpv6Network(List<IpAddress> own) {
        return own.stream().anyMatch(ip -> !ip.v4() && !ip.isLoopback());
    }
}
