package dev.starling.internal.libp2p.swarm;

import dev.starling.core.IpAddress;

/**
 * An IP prefix.
 *
 * @param address the address with all bits after the prefix cleared
 * @param bits the prefix length: 0 to 32 for IPv4, 0 to 128 for IPv6
 */
record IpPrefix(IpAddress address, int bits) {
    /**
     * Returns the prefix of {@code ip} with the given length.
     *
     * @throws IllegalArgumentException if the length is out of range for the address family
     */
    static IpPrefix of(IpAddress ip, int bits) {
        if (bits < 0 || bits > (ip.v4() ? 32 : 128)) {
            throw new IllegalArgumentException("invalid prefix length " + bits + " for " + ip);
        }
        if (ip.v4()) {
            return new IpPrefix(new IpAddress(0, ip.low() & high(bits + 32) & 0xffffffffL, true), bits);
        }
        return new IpPrefix(new IpAddress(ip.high() & high(bits), ip.low() & high(bits - 64), false), bits);
    }

    private static long high(int bits) {
        return bits <= 0 ? 0 : bits >= 64 ? -1L : -1L << (64 - bits);
    }

    /** Returns the prefix that one subscriber typically has: an IPv4 address or an IPv6 /56. */
    static IpPrefix subscriber(IpAddress ip) {
        return of(ip, ip.v4() ? 32 : 56);
    }

    /**
     * Returns the network group: an IPv4 /16 or an IPv6 /32. An organization typically has one, and an attacker cannot
     * easily get many.
     */
    static IpPrefix group(IpAddress ip) {
        return of(ip, ip.v4() ? 16 : 32);
    }

    @Override
    public String toString() {
        return address + "/" + bits;
    }
}
