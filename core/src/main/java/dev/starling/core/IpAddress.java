package dev.starling.core;

import dev.starling.internal.core.util.Excerpt;
import java.util.Locale;

/**
 * An IPv4 or IPv6 address, stored as two longs. An IPv4-mapped IPv6 address (::ffff:a.b.c.d) is normalised to IPv4, so
 * that an attacker cannot double a per-address or per-prefix limit by using both notations. This class never resolves
 * host names.
 *
 * @param high the upper 64 bits, or 0 for IPv4
 * @param low the lower 64 bits, or the 32-bit address for IPv4
 * @param v4 whether this is an IPv4 address
 */
public record IpAddress(long high, long low, boolean v4) implements Comparable<IpAddress> {
    private static final long MAPPED = 0xffffL;

    /** The IPv4 loopback address, 127.0.0.1. */
    public static final IpAddress LOOPBACK = ofIpv4(0x7f000001);

    /** The IPv4 wildcard address, 0.0.0.0. */
    public static final IpAddress ANY = ofIpv4(0);

    public IpAddress {
        if (!v4 && high == 0 && (low >>> 32) == MAPPED) {
            low &= 0xffffffffL;
            v4 = true;
        }
        if (v4 && (high != 0 || (low >>> 32) != 0)) {
            throw new IllegalArgumentException("an IPv4 address has 32 bits, but the given value has more");
        }
    }

    /** Returns the IPv4 address with the given 32 bits. The first octet is the most significant. */
    public static IpAddress ofIpv4(int bits) {
        return new IpAddress(0, bits & 0xffffffffL, true);
    }

    /**
     * Returns the address given by 4 or 16 bytes in network byte order.
     *
     * @throws IllegalArgumentException if the array has any other length
     */
    public static IpAddress of(byte[] bytes) {
        if (bytes.length == 4) {
            return ofIpv4((int) readBigEndian(bytes, 0, 4));
        }
        if (bytes.length == 16) {
            return new IpAddress(readBigEndian(bytes, 0, 8), readBigEndian(bytes, 8, 8), false);
        }
        throw new IllegalArgumentException("an IP address has 4 or 16 bytes, not " + bytes.length);
    }

    private static long readBigEndian(byte[] bytes, int from, int count) {
        long value = 0;
        for (int i = from; i < from + count; i++) {
            value = value << 8 | (bytes[i] & 0xff);
        }
        return value;
    }

    /**
     * Parses dotted IPv4 or IPv6 text (RFC 4291 §2.2) without a zone or brackets. Leading zeros in IPv4 are rejected,
     * and host names are not resolved.
     *
     * @throws IllegalArgumentException if {@code text} is not an address literal
     */
    public static IpAddress parse(String text) {
        return text.indexOf(':') >= 0 ? parseV6(text) : ofIpv4(parseV4(text, text));
    }

    private static int parseV4(String text, String whole) {
        String[] parts = text.split("\\.", -1);
        if (parts.length != 4) {
            throw invalidAddress(whole);
        }
        int value = 0;
        for (String part : parts) {
            if (part.isEmpty() || part.length() > 3 || (part.length() > 1 && part.charAt(0) == '0')) {
                throw invalidAddress(whole);
            }
            int octet = 0;
            for (int i = 0; i < part.length(); i++) {
                char c = part.charAt(i);
                if (c < '0' || c > '9') {
                    throw invalidAddress(whole);
                }
                octet = octet * 10 + (c - '0');
            }
            if (octet > 255) {
                throw invalidAddress(whole);
            }
            value = value << 8 | octet;
        }
        return value;
    }

    private static IpAddress parseV6(String text) {
        int gap = text.indexOf("::");
        if (gap >= 0 && text.indexOf("::", gap + 1) >= 0) {
            throw invalidAddress(text);
        }
        int[] head = gap < 0 ? groups(text, text, true) : groups(text.substring(0, gap), text, false);
        int[] tail = gap < 0 ? new int[0] : groups(text.substring(gap + 2), text, true);
        int count = head.length + tail.length;
        if (gap < 0 ? count != 8 : count > 7) {
            throw invalidAddress(text);
        }
        int[] all = new int[8];
        System.arraycopy(head, 0, all, 0, head.length);
        System.arraycopy(tail, 0, all, 8 - tail.length, tail.length);
        long high = 0;
        long low = 0;
        for (int i = 0; i < 4; i++) {
            high = high << 16 | all[i];
            low = low << 16 | all[i + 4];
        }
        return new IpAddress(high, low, false);
    }

    /** Parses the 16-bit groups in {@code text}. Only the end of an address may be dotted IPv4 (RFC 4291 §2.2). */
    private static int[] groups(String text, String whole, boolean atEnd) {
        if (text.isEmpty()) {
            return new int[0];
        }
        String[] parts = text.split(":", -1);
        boolean dotted = atEnd && parts[parts.length - 1].indexOf('.') >= 0;
        int[] groups = new int[parts.length + (dotted ? 1 : 0)];
        if (groups.length > 8) {
            throw invalidAddress(whole);
        }
        for (int i = 0; i < parts.length; i++) {
            String part = parts[i];
            if (dotted && i == parts.length - 1) {
                int v4 = parseV4(part, whole);
                groups[i] = v4 >>> 16;
                groups[i + 1] = v4 & 0xffff;
            } else {
                if (part.isEmpty() || part.length() > 4) {
                    throw invalidAddress(whole);
                }
                int value = 0;
                for (int k = 0; k < part.length(); k++) {
                    int digit = Character.digit(part.charAt(k), 16);
                    if (digit < 0 || part.charAt(k) > 'f') {
                        throw invalidAddress(whole);
                    }
                    value = value << 4 | digit;
                }
                groups[i] = value;
            }
        }
        return groups;
    }

    private static IllegalArgumentException invalidAddress(String text) {
        return new IllegalArgumentException(
                "not an IP address: " + Excerpt.quote(text) + "; expected e.g. 192.0.2.7 or 2001:db8::7");
    }

    /** Returns the 32 bits of an IPv4 address. */
    public int ipv4() {
        return (int) low;
    }

    /** Returns the address as 4 or 16 bytes in network byte order. */
    public byte[] toArray() {
        byte[] out = new byte[v4 ? 4 : 16];
        long lower = low;
        long upper = high;
        for (int i = out.length - 1; i >= 0; i--) {
            out[i] = (byte) lower;
            lower >>>= 8;
            if (i == 8 && !v4) {
                lower = upper;
            }
        }
        return out;
    }

    /** Returns whether this is a loopback address (127/8 or ::1). */
    public boolean isLoopback() {
        return v4 ? (low >>> 24) == 127 : high == 0 && low == 1;
    }

    /** Returns whether this is a wildcard address (0.0.0.0 or ::). */
    public boolean isWildcard() {
        return high == 0 && low == 0;
    }

    /**
     * Returns whether this is a private, carrier-grade NAT or link-local address: 10/8, 172.16/12, 192.168/16,
     * 100.64/10, 169.254/16, fc00::/7 or fe80::/10.
     */
    public boolean isPrivate() {
        if (!v4) {
            return (high >>> 57) == 0x7e || (high >>> 54) == 0x3fa;
        }
        int a = (int) (low >>> 24);
        int b = (int) (low >>> 16) & 255;
        return a == 10
                || (a == 172 && b >= 16 && b < 32)
                || (a == 192 && b == 168)
                || (a == 100 && b >= 64 && b < 128)
                || (a == 169 && b == 254);
    }

    /**
     * Returns whether this address is in 224/4, 240/4 (which includes broadcast) or ff00::/8. No peer has such an
     * address.
     */
    public boolean isMulticastOrReserved() {
        return v4 ? (low >>> 28) >= 14 : (high >>> 56) == 0xff;
    }

    /**
     * Returns the IPv4 address embedded in a NAT64 (RFC 6052) or 6to4 (RFC 3056) address, or this address otherwise.
     * Address filters should check the result, because packets end up there.
     */
    public IpAddress unwrapIpv4() {
        if (high == 0x0064ff9b_00000000L && (low >>> 32) == 0) {
            return ofIpv4((int) low);
        }
        return (high >>> 48) == 0x2002 ? ofIpv4((int) (high >>> 16)) : this;
    }

    /**
     * Returns the /24 prefix of an IPv4 address or the /64 prefix of an IPv6 address, with the remaining bits set to
     * zero. Per-network limits use this prefix as their key.
     */
    public IpAddress prefix() {
        return v4 ? new IpAddress(0, low & 0xffffff00L, true) : new IpAddress(high, 0, false);
    }

    @Override
    public int compareTo(IpAddress other) {
        if (v4 != other.v4) {
            return v4 ? -1 : 1;
        }
        int order = Long.compareUnsigned(high, other.high);
        return order != 0 ? order : Long.compareUnsigned(low, other.low);
    }

    /** Returns dotted IPv4 text, or IPv6 text in the form of RFC 5952. */
    @Override
    public String toString() {
        if (v4) {
            return (low >>> 24) + "." + (low >>> 16 & 255) + "." + (low >>> 8 & 255) + "." + (low & 255);
        }
        int[] g = new int[8];
        for (int i = 0; i < 4; i++) {
            g[i] = (int) (high >>> (48 - 16 * i)) & 0xffff;
            g[i + 4] = (int) (low >>> (48 - 16 * i)) & 0xffff;
        }
        int best = -1;
        int bestLength = 1;
        for (int i = 0; i < 8; i++) {
            int k = i;
            while (k < 8 && g[k] == 0) {
                k++;
            }
            if (k - i > bestLength) {
                best = i;
                bestLength = k - i;
            }
        }
        StringBuilder text = new StringBuilder(39);
        for (int i = 0; i < 8; i++) {
            if (i == best) {
                text.append("::");
                i += bestLength - 1;
                continue;
            }
            if (!text.isEmpty() && text.charAt(text.length() - 1) != ':') {
                text.append(':');
            }
            text.append(Integer.toHexString(g[i]).toLowerCase(Locale.ROOT));
        }
        return text.toString();
    }

    // Every packet calls these two methods, and the generated ones are slow until the optimizing compiler has run.
    @Override
    public final boolean equals(Object other) {
        return other instanceof IpAddress that && low == that.low && high == that.high && v4 == that.v4;
    }

    @Override
    public final int hashCode() {
        return 31 * (31 * Long.hashCode(high) + Long.hashCode(low)) + Boolean.hashCode(v4);
    }
}
