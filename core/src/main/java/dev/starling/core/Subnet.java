package dev.starling.core;

/**
 * A local IP address and the prefix length of its subnet.
 *
 * @param prefixBits the prefix length: 0 to 32 for IPv4, or 0 to 128 for IPv6
 */
public record Subnet(IpAddress address, int prefixBits) {
    public Subnet {
        int bits = address.v4() ? 32 : 128;
        if (prefixBits < 0 || prefixBits > bits) {
            throw new IllegalArgumentException(
                    "the prefix length for " + address + " must be from 0 to " + bits + " bits, not " + prefixBits);
        }
    }

    /** Returns whether {@code ip} is in this subnet. */
    public boolean contains(IpAddress ip) {
        if (ip.v4() != address.v4()) {
            return false;
        }
        if (address.v4()) {
            return sameBits(ip.low() << 32, address.low() << 32, prefixBits);
        }
        return sameBits(ip.high(), address.high(), Math.min(64, prefixBits))
                && sameBits(ip.low(), address.low(), Math.max(0, prefixBits - 64));
    }

    private static boolean sameBits(long a, long b, int upper) {
        return upper == 0 || (a ^ b) >>> (64 - upper) == 0;
    }
}
