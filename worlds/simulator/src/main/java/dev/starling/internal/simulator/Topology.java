package dev.starling.internal.simulator;

import dev.starling.core.IpAddress;
import dev.starling.internal.simulator.random.RandomStreams;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Builds the sites of a simulation and allocates their addresses: public hosts, homes behind NATs, and carriers with
 * many homes.
 */
public final class Topology {
    private static final int HOMES = 4_194_304;

    private final RandomStreams streams;
    private final PublicAddressSpace internet = new PublicAddressSpace();
    private int sites;
    private int natCount;

    Topology(RandomStreams streams) {
        this.streams = streams;
    }

    public PublicAddressSpace internet() {
        return internet;
    }

    /** Creates a host in a new site behind the given NATs, innermost first. The outermost NAT has a public address. */
    public SimHost newHost(List<NatConfig> configs) {
        NetworkSite outer = null;
        for (int i = configs.size() - 1; i > 0; i--) {
            outer = site(configs.get(i), outer, true);
        }
        return configs.isEmpty() ? publicHost(null) : home(configs.getFirst(), outer);
    }

    /** Creates a carrier network whose homes share one NAT. */
    NetworkSite carrier(NatConfig config) {
        return site(config, null, true);
    }

    /** Creates a host behind its own NATs and behind a carrier NAT. */
    SimHost behind(NetworkSite carrier, List<NatConfig> configs) {
        NetworkSite outer = carrier;
        for (int i = configs.size() - 1; i > 0; i--) {
            outer = site(configs.get(i), outer, true);
        }
        if (configs.isEmpty()) {
            SimHost host = new SimHost(outer, innerAddress(100, sites++));
            outer.attach(host.ip, host);
            return host;
        }
        return home(configs.getFirst(), outer);
    }

    private SimHost home(NatConfig config, @Nullable NetworkSite outer) {
        if (!config.translate() && outer == null) {
            return publicHost(config);
        }
        NetworkSite home = site(config, outer, false);
        SimHost host = new SimHost(home, innerAddress(10, home.number));
        home.attach(host.ip, host);
        return host;
    }

    /** Creates a host with a public address, behind a firewall if one is given. */
    private SimHost publicHost(@Nullable NatConfig firewall) {
        IpAddress address = internet.newAddress();
        NetworkSite site = new NetworkSite(
                sites++, firewall == null ? null : new NatDevice(firewall, address, natRandom()), null, false);
        SimHost host = new SimHost(site, address);
        site.attach(address, host);
        internet.attach(address, firewall == null ? host : site);
        return host;
    }

    private NetworkSite site(NatConfig config, @Nullable NetworkSite outer, boolean isolated) {
        int number = sites++;
        List<IpAddress> addresses = new ArrayList<>(1);
        for (int i = 0; i < config.pool().addresses(); i++) {
            addresses.add(outer == null ? internet.newAddress() : innerAddress(100, i == 0 ? number : sites++));
        }
        NetworkSite site = new NetworkSite(number, new NatDevice(config, addresses, natRandom()), outer, isolated);
        for (IpAddress address : addresses) {
            if (outer == null) {
                internet.attach(address, site);
            } else {
                outer.attach(address, site);
            }
        }
        return site;
    }

    private SplittableRandom natRandom() {
        return streams.of("nat", natCount++);
    }

    /** Creates another host in the same site. It gets its own public address if the first host has one. */
    public SimHost sibling(SimHost other) {
        NetworkSite site = other.site;
        NatDevice nat = site.nat;
        boolean hidden = nat != null && nat.translates();
        IpAddress ip = hidden ? beside(site, other.ip) : internet.newAddress();
        SimHost host = new SimHost(site, ip);
        site.attach(ip, host);
        if (!hidden) {
            internet.attach(ip, nat == null ? host : site);
        }
        return host;
    }

    /** Gives a public host a second public address. */
    IpAddress addSecondAddress(SimHost host) {
        AddressOwner reached = internet.at(host.ip);
        if (reached == null) {
            throw new IllegalArgumentException("only a public host gets a second address, not " + host.ip);
        }
        IpAddress address = internet.newAddress();
        host.second(address);
        host.site.attach(address, host);
        internet.attach(address, reached);
        return address;
    }

    private static IpAddress beside(NetworkSite site, IpAddress ip) {
        IpAddress next = ip;
        while (site.at(next) != null) {
            next = IpAddress.ofIpv4(next.ipv4() + 1);
        }
        return next;
    }

    /**
     * Returns an address in 10/8 for a host, or in 100.64/10 for a home behind a carrier. Different networks may use
     * the same address.
     */
    private static IpAddress innerAddress(int first, int number) {
        int base = first == 100 ? 0x64400002 : 0x0a000002;
        int spread = first == 100 ? number % (HOMES - 1) : number % HOMES << 2;
        return IpAddress.ofIpv4(base + spread);
    }

    /** Returns the router's address, which precedes that of the home's first host. */
    static IpAddress router(int home) {
        return IpAddress.ofIpv4(innerAddress(10, home).ipv4() - 1);
    }

    /** Reboots the NATs in front of a host, and optionally gives the outermost one new public addresses. */
    public void reboot(SimHost host, boolean newAddress, long nowNs) {
        for (NetworkSite site = host.site; site != null; site = site.outer) {
            NatDevice nat = site.nat;
            if (nat == null) {
                continue;
            }
            if (site.ports != null) {
                site.ports.restart(nowNs);
            }
            if (site.outer == null && newAddress && nat.translates()) {
                List<IpAddress> next = new ArrayList<>(1);
                for (IpAddress old : nat.externals()) {
                    internet.attach(old, null);
                    IpAddress address = internet.newAddress();
                    internet.attach(address, site);
                    next.add(address);
                }
                reboot(site, nat, next);
            } else {
                reboot(site, nat, null);
            }
        }
    }

    private static void reboot(NetworkSite site, NatDevice nat, @Nullable List<IpAddress> addresses) {
        nat.reboot(addresses);
        NatDevice tcp = site.tcp;
        if (tcp != null) {
            tcp.reboot(addresses);
        }
    }
}
