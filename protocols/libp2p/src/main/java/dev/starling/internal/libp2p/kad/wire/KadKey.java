package dev.starling.internal.libp2p.kad.wire;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.libp2p.KadPeer;

/**
 * A point in the Kademlia key space: the SHA-256 hash of a record key or a peer id. The distance between two points is
 * their XOR, read as an unsigned number.
 *
 * @param first the 64 most significant bits
 */
public record KadKey(long first, long second, long third, long fourth) {
    /** The number of bits in a key. */
    public static final int BITS = 256;

    private static final double SPACE = 0x1p64;

    /** Returns the point for the given record key or peer id bytes. */
    public static KadKey of(Bytes key) {
        return ofHash(Hashes.sha256(key.backingArray()));
    }

    /** Returns a peer's point, which is computed only once for each instance. */
    public static KadKey ofPeer(KadPeer peer) {
        return KadPeerAccess.key(peer);
    }

    /** Returns the point for an already computed SHA-256 hash. */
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

    /** Returns the length of the common prefix of both keys, from 0 to 256 bits. */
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

    /**
     * Compares distances to this key. The result is negative if {@code a} is closer than {@code b}, and 0 if they are
     * equal.
     */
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

    /** Returns the distance as a fraction of the key space, from 0 to 1. */
    public double distance(KadKey other) {
        long apart = first ^ other.first;
        // The shift makes the value non-negative. The lowest bit is negligible at the precision of a double.
        return (apart >>> 1) * 2.0 / SPACE;
    }
}
