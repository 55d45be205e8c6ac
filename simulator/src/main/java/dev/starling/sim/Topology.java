package dev.starling.sim;

import dev.starling.core.IpAddress;
import dev.starling.sim.chance.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Builds the sites of a simulation and allocates their addresses: public hosts, homes behind NATs, and carriers with
 * many homes.
 */
final class Topology {
    private static final int HOMES = 4_194_304;

    private final Streams streams;
    private final Internet internet = new Internet();
    private int sites;
    private int boxes;

    Topology(Streams streams) {
        this.streams = streams;
    }

    Internet internet() {
        return internet;
    }

    /** Creates a host in a new site behind the given NATs, innermost first. The outermost NAT has a public address. */
    Host newHost(List<NatConfig> configs) {
        Site outer = null;
        for (int i = configs.size() - 1; i > 0; i--) {
            outer = site(configs.get(i), outer, true);
        }
        return configs.isEmpty() ? publicHost(null) : home(configs.getFirst(), outer);
    }

    /** Creates a carrier network whose homes share one NAT. */
    Site carrier(NatConfig config) {
        return site(config, null, true);
    }

    /** Creates a host behind its own NATs and behind a carrier NAT. */
    Host behind(Site carrier, List<NatConfig> configs) {
        Site outer = carrier;
        for (int i = configs.size() - 1; i > 0; i--) {
            outer = site(configs.get(i), outer, true);
        }
        if (configs.isEmpty()) {
            Host host = new Host(outer, innerAddress(100, sites++));
            outer.attach(host.ip, host);
            return host;
        }
        return home(configs.getFirst(), outer);
    }

    private Host home(NatConfig config, @Nullable Site outer) {
        if (!config.translate() && outer == null) {
            return publicHost(config);
        }
        Site home = site(config, outer, false);
        Host host = new Host(home, innerAddress(10, home.number));
        home.attach(host.ip, host);
        return host;
    }

    /** Creates a host with a public address, behind a firewall if one is given. */
    private Host publicHost(@Nullable NatConfig firewall) {
        IpAddress address = internet.newAddress();
        Site site =
                new Site(sites++, firewall == null ? null : new NatBox(firewall, address, boxRandom()), null, false);
        Host host = new Host(site, address);
        site.attach(address, host);
        internet.attach(address, firewall == null ? host : site);
        return host;
    }

    private Site site(NatConfig config, @Nullable Site outer, boolean isolated) {
        int number = sites++;
        List<IpAddress> addresses = new ArrayList<>(1);
        for (int i = 0; i < config.pool().addresses(); i++) {
            addresses.add(outer == null ? internet.newAddress() : innerAddress(100, i == 0 ? number : sites++));
        }
        Site site = new Site(number, new NatBox(config, addresses, boxRandom()), outer, isolated);
        for (IpAddress address : addresses) {
            if (outer == null) {
                internet.attach(address, site);
            } else {
                outer.attach(address, site);
            }
        }
        return site;
    }

    private SplittableRandom boxRandom() {
        return streams.of("nat", boxes++);
    }

    /** Creates another host in the same site. It gets its own public address if the first host has one. */
    Host sibling(Host other) {
        Site site = other.site;
        NatBox box = site.box;
        boolean hidden = box != null && box.translates();
        IpAddress ip = hidden ? beside(site, other.ip) : internet.newAddress();
        Host host = new Host(site, ip);
        site.attach(ip, host);
        if (!hidden) {
            internet.attach(ip, box == null ? host : site);
        }
        return host;
    }

    /** Gives a public host a second public address. */
    IpAddress another(Host host) {
        Attachment reached = internet.at(host.ip);
        if (reached == null) {
            throw new IllegalArgumentException("only a public host gets a second address, not " + host.ip);
        }
        IpAddress address = internet.newAddress();
        host.second(address);
        host.site.attach(address, host);
        internet.attach(address, reached);
        return address;
    }

    private static IpAddress beside(Site site, IpAddress ip) {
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
    void reboot(Host host, boolean newAddress, long nowNs) {
        for (Site site = host.site; site != null; site = site.outer) {
            NatBox box = site.box;
            if (box == null) {
                continue;
            }
            if (site.ports != null) {
                site.ports.restart(nowNs);
            }
            if (site.outer == null && newAddress && box.translates()) {
                List<IpAddress> next = new ArrayList<>(1);
                for (IpAddress old : box.externals()) {
                    internet.attach(old, null);
                    IpAddress address = internet.newAddress();
                    internet.attach(address, site);
                    next.add(address);
                }
                reboot(site, box, next);
            } else {
                reboot(site, box, null);
            }
        }
    }

    private static void reboot(Site site, NatBox box, @Nullable List<IpAddress> addresses) {
        box.reboot(addresses);
        NatBox tcp = site.tcp;
        if (tcp != null) {
            tcp.reboot(addresses);
        }
    }
}
