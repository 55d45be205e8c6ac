package dev.starling.peer.protocol;

import dev.starling.core.Subnet;
import java.util.List;

/**
 * A network to which this machine is attached, for one interface and one IP family.
 *
 * @param name the name of the interface, such as {@code eth0}
 * @param v4 true for IPv4, and false for IPv6
 * @param subnets the interface's addresses in this family, at least one
 */
public record LocalNetwork(String name, boolean v4, List<Subnet> subnets) {
    public LocalNetwork {
        subnets = List.copyOf(subnets);
    }

    /** Returns the interface and the family, such as {@code eth0/ipv4}. */
    @Override
    public String toString() {
        return name + (v4 ? "/ipv4" : "/ipv6");
    }
}
