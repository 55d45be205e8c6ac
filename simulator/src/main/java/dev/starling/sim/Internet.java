package dev.starling.sim;

import dev.starling.core.IpAddress;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Who has which public address of 11.0.0.0/8. By default each has a /24 to itself for the first 65,536, so that limits per
 * network do not meet by accident; otherwise as many as asked for share one, as in an office, a rack or a town. A table, not
 * a map: the address says the place.
 */
final class Internet {
    private static final int FIRST = 0x0b000000;
    private static final int NETWORKS = 65_536;
    private static final int HOSTS = 254;

    /** In the order in which the addresses were given away. */
    private @Nullable Attachment[] attached = new Attachment[16];

    private int count;
    /** Where an address stands in that order, from 1 on: by network and last byte. */
    private int[][] places = new int[16][];
    /** How many addresses of each network were given away. */
    private short[] given = new short[16];

    private int perNetwork = 1;
    private int network;
    private int here;

    /** From now on so many addresses, 1…254, are given away in one /24 before the next one has its turn. */
    void perNetwork(int count) {
        if (count < 1 || count > HOSTS) {
            throw new IllegalArgumentException("a /24 has 1 to " + HOSTS + " addresses for hosts, not " + count);
        }
        perNetwork = count;
        nextNetwork();
    }

    private void nextNetwork() {
        if (here > 0) {
            network = (network + 1) % NETWORKS;
            here = 0;
        }
    }

    /** An address that nobody has had. */
    IpAddress newAddress() {
        if (here >= perNetwork) {
            nextNetwork();
        }
        for (int passed = 0; passed < NETWORKS; passed++) {
            if (network >= given.length) {
                given = Arrays.copyOf(given, Math.max(network + 1, 2 * given.length));
            }
            if (given[network] < HOSTS) {
                here++;
                int last = ++given[network];
                place(network, last);
                return IpAddress.ofIpv4(FIRST + (network << 8) + last);
            }
            here = 1;
            nextNetwork();
        }
        throw new IllegalStateException("no public addresses are left: " + HOSTS * NETWORKS + " were given away");
    }

    private void place(int prefix, int last) {
        if (prefix >= places.length) {
            places = Arrays.copyOf(places, Math.max(prefix + 1, 2 * places.length));
        }
        int[] hosts = places[prefix];
        if (hosts == null || last >= hosts.length) {
            hosts = hosts == null ? new int[last + 1] : Arrays.copyOf(hosts, 2 * last);
            places[prefix] = hosts;
        }
        hosts[last] = ++count;
    }

    /** From 0 on; negative for an address that was not given away. */
    private int placeOf(IpAddress ip) {
        int offset = ip.ipv4() - FIRST;
        int prefix = offset >>> 8;
        int last = offset & 255;
        if (!ip.v4() || offset >>> 24 != 0 || prefix >= places.length) {
            return -1;
        }
        int[] hosts = places[prefix];
        return hosts == null || last >= hosts.length ? -1 : hosts[last] - 1;
    }

    void attach(IpAddress ip, @Nullable Attachment what) {
        int place = placeOf(ip);
        if (place >= attached.length) {
            attached = Arrays.copyOf(attached, Math.max(place + 1, 2 * attached.length));
        }
        attached[place] = what;
    }

    @Nullable
    Attachment at(IpAddress ip) {
        int place = placeOf(ip);
        return place < 0 || place >= attached.length ? null : attached[place];
    }
}
