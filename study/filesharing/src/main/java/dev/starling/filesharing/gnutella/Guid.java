package dev.starling.filesharing.gnutella;

import java.util.random.RandomGenerator;

/**
 * A 16-byte GUID that identifies a message or a servent.
 *
 * @param high the first eight bytes, big-endian
 * @param low the last eight bytes, big-endian
 */
public record Guid(long high, long low) {
    /** Servents newer than protocol 0.4 set byte 8 of a GUID to 0xFF and byte 15 to 0. */
    private static final long MODERN = 0xff00_0000_0000_0000L;

    private static final long RANDOM_BITS = 0x00ff_ffff_ffff_ff00L;

    /** Returns a random GUID that is marked as coming from a modern servent. */
    public static Guid random(RandomGenerator random) {
        return new Guid(random.nextLong(), (random.nextLong() & RANDOM_BITS) | MODERN);
    }

    @Override
    public int hashCode() {
        return (int) (mixed(high, low) >>> 32);
    }

    /** Hashes a GUID so that the upper half of the result depends on all its bits. */
    static long mixed(long high, long low) {
        return (high ^ Long.rotateLeft(low, 29)) * 0x9e3779b97f4a7c15L;
    }

    /** Returns the GUID in hexadecimal, as used in {@code GIV} lines. */
    @Override
    public String toString() {
        return String.format("%016x%016x", high, low);
    }
}
