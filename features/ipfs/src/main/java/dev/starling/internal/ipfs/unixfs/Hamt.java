package dev.starling.internal.ipfs.unixfs;

import dev.starling.core.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;

/** The bucket arithmetic of sharded directories, which are hash array mapped tries. */
public final class Hamt {
    private static final long C1 = 0x87c37b91114253d5L;
    private static final long C2 = 0x4cf5ad432745937fL;

    private Hamt() {}

    /** Returns the first half of MurmurHash3 x64 128 with seed 0. */
    public static long hash(Bytes name) {
        int length = name.length();
        int whole = length & ~15;
        // Zeros after the last bytes leave the state unchanged, so the tail needs no special cases.
        ByteBuffer in =
                ByteBuffer.wrap(Arrays.copyOf(name.backingArray(), whole + 16)).order(ByteOrder.LITTLE_ENDIAN);
        long h1 = 0;
        long h2 = 0;
        for (int at = 0; at <= whole; at += 16) {
            h1 ^= Long.rotateLeft(in.getLong(at) * C1, 31) * C2;
            if (at < whole) {
                h1 = (Long.rotateLeft(h1, 27) + h2) * 5 + 0x52dce729;
            }
            h2 ^= Long.rotateLeft(in.getLong(at + 8) * C2, 33) * C1;
            if (at < whole) {
                h2 = (Long.rotateLeft(h2, 31) + h1) * 5 + 0x38495ab5;
            }
        }
        h1 ^= length;
        h2 ^= length;
        h1 += h2;
        h2 += h1;
        return avalanche(h1) + avalanche(h2);
    }

    private static long avalanche(long value) {
        long mixed = (value ^ (value >>> 33)) * 0xff51afd7ed558ccdL;
        mixed = (mixed ^ (mixed >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return mixed ^ (mixed >>> 33);
    }

    /** Returns the number of bits of the hash that one level consumes. */
    public static int bits(int fanout) {
        return Integer.numberOfTrailingZeros(fanout);
    }

    /** Returns the bucket of a hash at the level that follows {@code usedBits} bits. */
    public static int bucket(long hash, int usedBits, int fanout) {
        return (int) ((hash << usedBits) >>> (Long.SIZE - bits(fanout)));
    }

    /** Returns the number of hexadecimal digits with which each link's name begins. */
    public static int prefixLength(int fanout) {
        return (bits(fanout) + 3) / 4;
    }

    /** Returns the beginning of the name of a bucket's link. It is the whole name if the link leads to another shard. */
    public static Bytes prefix(int bucket, int fanout) {
        String digits = HexFormat.of().withUpperCase().toHexDigits(bucket);
        return Bytes.utf8(digits.substring(digits.length() - prefixLength(fanout)));
    }
}
