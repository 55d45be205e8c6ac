package dev.starling.internal.sockets.udp;

import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import dev.starling.peer.protocol.DatagramDriver.Watch;
import dev.starling.peer.protocol.LocalNetwork;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Selects and lists the local networks to which this machine is attached.
 *
 * @param permitted selects the interfaces
 * @param ipv4 whether IPv4 networks are included
 * @param ipv6 whether IPv6 networks are included
 * @param scanNs the polling interval
 */
public record LocalNetworks(Filter permitted, boolean ipv4, boolean ipv6, long scanNs) {
    /** The default interval, so that a peer that changes networks is discovered within two seconds. */
    private static final long SCAN_NS = 1_500_000_000L;

    /** All multicast-capable interfaces that are up, except loopback and point-to-point links. */
    public static final LocalNetworks DEFAULT = new LocalNetworks(LocalNetworks::isShared, true, true, SCAN_NS);

    /** Selects interfaces by their properties, whose queries can fail. */
    @FunctionalInterface
    public interface Filter {
        /** Tests whether the networks of an interface are included. */
        boolean permits(NetworkInterface one) throws SocketException;
    }

    /** Tests whether an interface is a shared medium that supports multicast. */
    public static boolean isShared(NetworkInterface one) throws SocketException {
        return one.isUp() && one.supportsMulticast() && !one.isLoopback() && !one.isPointToPoint();
    }

    /**
     * Returns the current networks. The queries need a file descriptor, and the lack of one does not mean that the networks
     * have gone, so this method then returns the previous ones.
     */
    List<LocalNetwork> now(List<LocalNetwork> previous) {
        List<LocalNetwork> all = new ArrayList<>();
        try {
            for (NetworkInterface one : NetworkInterface.networkInterfaces().toList()) {
                all.addAll(networksOf(one, previous));
            }
        } catch (SocketException descriptorShortage) {
            return previous;
        }
        return all;
    }

    private List<LocalNetwork> networksOf(NetworkInterface one, List<LocalNetwork> previous) {
        List<LocalNetwork> networks = new ArrayList<>();
        try {
            if (permitted.permits(one)) {
                List<Subnet> subnets = subnets(one);
                add(networks, one, subnets, true);
                add(networks, one, subnets, false);
            }
            return networks;
        } catch (SocketException descriptorShortageOrGone) {
            // The next poll does not list an interface that has gone.
            return previous.stream()
                    .filter(network -> network.name().equals(one.getName()))
                    .toList();
        }
    }

    private void add(List<LocalNetwork> all, NetworkInterface one, List<Subnet> subnets, boolean v4) {
        List<Subnet> ofFamily =
                subnets.stream().filter(subnet -> subnet.address().v4() == v4).toList();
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
            // Without a valid prefix length, the address has no on-link neighbours.
            subnets.add(new Subnet(ip, prefix > 0 && prefix < bits ? prefix : bits));
        });
        return subnets;
    }

    /** Reports the networks immediately and after each poll, on a shared thread, until the watch is closed. */
    Watch watch(WorldClock world, Consumer<? super List<LocalNetwork>> watcher) {
        return InterfacePoller.watch(world, this, watcher);
    }
}
