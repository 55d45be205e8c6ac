package dev.starling.peer.link;

import dev.starling.core.Subnet;
import java.util.List;

/**
 * A network that this machine is in by one of its interfaces, in one family.
 *
 * @param name the interface's, such as {@code eth0}
 * @param v4 IPv4, or else IPv6
 * @param subnets the interface's own addresses of this family, at least one
 */
public record LocalNetwork(String name, boolean v4, List<Subnet> subnets) {
    public LocalNetwork {
        subnets = List.copyOf(subnets);
    }

    /** Such as {@code eth0/ipv4}. */
    @Override
    public String toString() {
        return name + (v4 ? "/ipv4" : "/ipv6");
    }
}
