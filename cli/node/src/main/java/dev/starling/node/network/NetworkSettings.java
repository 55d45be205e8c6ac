package dev.starling.node.network;

import dev.starling.encoding.Multiaddr;
import java.time.Duration;
import java.util.List;

/**
 * The options of a host that can change while it runs.
 *
 * @param privateDht whether DHT nodes may have private addresses
 * @param portLease zero if no port is mapped at the router
 */
public record NetworkSettings(
        List<Multiaddr> bootstrap,
        Listeners listeners,
        boolean mdns,
        boolean privateDht,
        Duration portLease,
        List<String> security) {
    /**
     * The listen addresses.
     *
     * @param optional the addresses that a machine may lack, such as those of IPv6
     * @param chosen whether other machines depend on exactly the required addresses
     */
    public record Listeners(List<Multiaddr> required, List<Multiaddr> optional, boolean chosen) {}
}
