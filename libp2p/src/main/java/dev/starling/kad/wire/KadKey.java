package dev.starling.kad.wire;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;

/**
 * A place in Kademlia's space: the SHA-256 of a key's bytes, of a peer's id for one. How far two are apart is their XOR as an unsigned
 * number.
 *
 * @param first the 64 highest bits
 */
public record KadKey(long first, long second, long third, long fourth) {
    /** How many bits a key has. */
    public static final int BITS = 256;

    private static final double SPACE = 0x1p64;

    /** Where these bytes belong. */
    public static KadKey of(Bytes key) {
        return ofHash(Hashes.sha256(key.shared()));
    }

    /** The same from the SHA-256 itself. */
    public static KadKey ofHash(byte[] hash) {
        return new KadKey(big(hash, 0), big(hash, 8), big(hash, 16), big(hash, 24));
    }

    private static long big(byte[] bytes, int from) {
        long value = 0;
        for (int i = from; i < from + 8; i++) {
            value = value << 8 | (bytes[i] & 0xff);
        }
        return value;
    }

    /** How many leading bits both have in common: 0 to 256. */
    public int commonBits(KadKey other) {
        long differing = first ^ other.first;
        if (differing != 0) {
            return Long.numberOfLeadingZeros(differing);
        }
        differing = second ^ other.second;
        if (differing != 0) {
            return 64 + Long.numberOfLeadingZeros(differing);
        }
        differing = third ^ other.third;
        return differing != 0
                ? 128 + Long.numberOfLeadingZeros(differing)
                : 192 + Long.numberOfLeadingZeros(fourth ^ other.fourth);
    }

    /** Negative where {@code a} is closer to this key than {@code b}, 0 where they are the same. */
    public int compareDistance(KadKey a, KadKey b) {
        int order = Long.compareUnsigned(first ^ a.first, first ^ b.first);
        if (order == 0) {
            order = Long.compareUnsigned(second ^ a.second, second ^ b.second);
        }
        if (order == 0) {
            order = Long.compareUnsigned(third ^ a.third, third ^ b.third);
        }
        return order != 0 ? order : Long.compareUnsigned(fourth ^ a.fourth, fourth ^ b.fourth);
    }

    /** The distance as a share of the whole space: 0 to 1. */
    public double distance(KadKey other) {
        long apart = first ^ other.first;
        // The lowest bit says nothing that a double could hold.
        return (apart >>> 1) * 2.0 / SPACE;
    }
}
