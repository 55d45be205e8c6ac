package dev.starling.internal.simulator;

import dev.starling.core.IpAddress;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Allocates the public addresses of 11.0.0.0/8 and maps them to their owners. By default, each of the first 65,536
 * owners gets its own /24, so per-network limits are not hit by accident. A configurable number can share a /24, as in
 * an office or a data centre. Lookups index arrays by the address.
 */
public final class PublicAddressSpace {
    private static final int FIRST = 0x0b000000;
    private static final int NETWORKS = 65_536;
    private static final int HOSTS = 254;

    /** The owners in allocation order. */
    private @Nullable AddressOwner[] attached = new AddressOwner[16];

    private int count;
    /** The 1-based position of each address in that order, indexed by network and last octet. */
    private int[][] positions = new int[16][];
    /** The number of allocated addresses in each network. */
    private short[] allocated = new short[16];

    private int perNetwork = 1;
    private int network;
    private int allocatedInNetwork;

    /** Sets the number of addresses, from 1 to 254, that are allocated in one /24 before the next is used. */
    public void perNetwork(int count) {
        if (count < 1 || count > HOSTS) {
            throw new IllegalArgumentException("a /24 has 1 to " + HOSTS + " addresses for hosts, not " + count);
        }
        perNetwork = count;
        nextNetwork();
    }

    private void nextNetwork() {
        if (allocatedInNetwork > 0) {
            network = (network + 1) % NETWORKS;
            allocatedInNetwork = 0;
        }
    }

    /** Allocates an address that has never been used. */
    IpAddress newAddress() {
        if (allocatedInNetwork >= perNetwork) {
            nextNetwork();
        }
        for (int passed = 0; passed < NETWORKS; passed++) {
            if (network >= allocated.length) {
                allocated = Arrays.copyOf(allocated, Math.max(network + 1, 2 * allocated.length));
            }
            if (allocated[network] < HOSTS) {
                allocatedInNetwork++;
                int last = ++allocated[network];
                recordPosition(network, last);
                return IpAddress.ofIpv4(FIRST + (network << 8) + last);
            }
            allocatedInNetwork = 1;
            nextNetwork();
        }
        throw new IllegalStateException("no public addresses are left: " + HOSTS * NETWORKS + " are allocated");
    }

    private void recordPosition(int prefix, int last) {
        if (prefix >= positions.length) {
            positions = Arrays.copyOf(positions, Math.max(prefix + 1, 2 * positions.length));
        }
        int[] hosts = positions[prefix];
        if (hosts == null || last >= hosts.length) {
            hosts = hosts == null ? new int[last + 1] : Arrays.copyOf(hosts, 2 * last);
            positions[prefix] = hosts;
        }
        hosts[last] = ++count;
    }

    /** Returns the 0-based position of an address, or a negative number if it has not been allocated. */
    private int positionOf(IpAddress ip) {
        int offset = ip.ipv4() - FIRST;
        int prefix = offset >>> 8;
        int last = offset & 255;
        if (!ip.v4() || offset >>> 24 != 0 || prefix >= positions.length) {
            return -1;
        }
        int[] hosts = positions[prefix];
        return hosts == null || last >= hosts.length ? -1 : hosts[last] - 1;
    }

    void attach(IpAddress ip, @Nullable AddressOwner what) {
        int position = positionOf(ip);
        if (position >= attached.length) {
            attached = Arrays.copyOf(attached, Math.max(position + 1, 2 * attached.length));
        }
        attached[position] = what;
    }

    @Nullable
    AddressOwner at(IpAddress ip) {
        int position = positionOf(ip);
        return position < 0 || position >= attached.length ? null : attached[position];
    }
}
