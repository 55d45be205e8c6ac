package dev.starling.document;

/**
 * Maintains a document's {@link Digest} in constant time for each change. A clock range contributes the hash of its end minus the
 * hash of its start. Adjacent ranges therefore add up to their union, however a replica has split them and in whichever order they arrived.
 */
final class DigestSums {
    private long written;
    private long deleted;
    private long units;

    void addWritten(Struct struct) {
        written += hash(struct);
        units += struct.length;
    }

    void addDeleted(Struct struct) {
        deleted += hash(struct);
        units += struct.length;
    }

    Digest digest() {
        return new Digest(written, deleted, units);
    }

    private static long hash(Struct struct) {
        return hash(struct.client.id, struct.clock, struct.end());
    }

    static long hash(long client, long from, long until) {
        long seed = mix(client);
        return mix(seed + until) - mix(seed + from);
    }

    /** The output function of SplitMix64. */
    private static long mix(long value) {
        long z = value + 0x9e37_79b9_7f4a_7c15L;
        z = (z ^ (z >>> 30)) * 0xbf58_476d_1ce4_e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d0_49bb_1331_11ebL;
        return z ^ (z >>> 31);
    }
}
