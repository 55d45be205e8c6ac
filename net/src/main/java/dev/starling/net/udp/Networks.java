package dev.starling.net.udp;

import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import dev.starling.peer.link.DatagramDriver.Watch;
import dev.starling.peer.link.LocalNetwork;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The networks that this machine is in.
 *
 * @param permitted which interfaces count
 * @param ipv4 whether its networks count
 * @param ipv6 likewise
 * @param scanNs how often the interfaces are looked at
 */
public record Networks(Predicate<NetworkInterface> permitted, boolean ipv4, boolean ipv6, long scanNs) {
    /** Whoever comes into another network wants to be heard again within two seconds. */
    private static final long SCAN_NS = 1_500_000_000L;

    /** All interfaces that are up and connect more than two machines; not loopback. */
    public static final Networks DEFAULT = new Networks(Networks::isShared, true, true, SCAN_NS);

    /** Whether several machines may be reached by it, as a multicast wants. */
    public static boolean isShared(NetworkInterface one) {
        try {
            return one.isUp() && one.supportsMulticast() && !one.isLoopback() && !one.isPointToPoint();
        } catch (SocketException goneMeanwhile) {
            return false;
        }
    }

    /** As they are now. */
    List<LocalNetwork> now() {
        List<LocalNetwork> all = new ArrayList<>();
        try {
            for (NetworkInterface one :
                    NetworkInterface.networkInterfaces().filter(permitted).toList()) {
                List<Subnet> subnets = subnets(one);
                add(all, one, subnets, true);
                add(all, one, subnets, false);
            }
        } catch (SocketException unknownForNow) {
            return List.of();
        }
        return all;
    }

    private void add(List<LocalNetwork> all, NetworkInterface one, List<Subnet> subnets, boolean v4) {
        List<Subnet> ofFamily =
                subnets.stream().filter(subnet -> subnet.own().v4() == v4).toList();
        if ((v4 ? ipv4 : ipv6) && !ofFamily.isEmpty()) {
            all.add(new LocalNetwork(one.getName(), v4, ofFamily));
        }
    }

    private static List<Subnet> subnets(NetworkInterface of) {
        List<Subnet> subnets = new ArrayList<>();
        of.getInterfaceAddresses().forEach(one -> {
            IpAddress ip = IpAddress.of(one.getAddress().getAddress());
            int bits = ip.v4() ? 32 : 128;
            int prefix = one.getNetworkPrefixLength();
            // Where the system does not say, nobody else is a neighbour by this address.
            subnets.add(new Subnet(ip, prefix > 0 && prefix < bits ? prefix : bits));
        });
        return subnets;
    }

    /** Tells of them at once and after each look, on a thread that others share, until it is closed. */
    Watch watch(Consumer<? super List<LocalNetwork>> watcher) {
        return NetworkLooks.watch(this, watcher);
    }
}
