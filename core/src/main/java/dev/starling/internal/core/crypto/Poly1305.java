package dev.starling.internal.core.crypto;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * The Poly1305 one-time authenticator (RFC 8439 §2.5). It evaluates the message as a polynomial in r, modulo 2^130 − 5,
 * and adds s. Numbers are stored in three limbs of 44, 44 and 42 bits. No branch depends on secret data.
 *
 * <p>The product of two limbs has up to 94 bits. Ordinary multiplication yields the lower 44. {@link Math#multiplyHigh}
 * yields the rest after the factors have been shifted left by 20 bits in total. No carry between 64-bit halves is
 * therefore needed.
 */
final class Poly1305 {
    static final int BLOCK_BYTES = 16;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long LIMB = (1L << 44) - 1;
    private static final long LAST_LIMB = (1L << 42) - 1;
    /** 2^128 in the third limb, because a 1 is appended to each block. */
    private static final long END_OF_BLOCK = 1L << 40;

    private final long r0;
    private final long r1;
    private final long r2;
    private final long lowKey;
    private final long highKey;
    private long h0;
    private long h1;
    private long h2;

    /** @param key a 32-byte key that is used for only one message */
    Poly1305(byte[] key) {
        long low = (long) LONG.get(key, 0);
        long high = (long) LONG.get(key, 8);
        r0 = low & 0xffc0fffffffL;
        r1 = (low >>> 44 | high << 20) & 0xfffffc0ffffL;
        r2 = high >>> 24 & 0x00ffffffc0fL;
        lowKey = (long) LONG.get(key, 16);
        highKey = (long) LONG.get(key, 24);
    }

    /** Adds a part of the message, padded with zeros to whole blocks as the AEAD requires (§2.8). */
    void update(byte[] in, int from, int length) {
        int whole = length & -BLOCK_BYTES;
        blocks(in, from, from + whole);
        if (whole < length) {
            byte[] last = new byte[BLOCK_BYTES];
            System.arraycopy(in, from + whole, last, 0, length - whole);
            blocks(last, 0, BLOCK_BYTES);
        }
    }

    private void blocks(byte[] in, int from, int until) {
        long a0 = h0;
        long a1 = h1;
        long a2 = h2;
        // 2^130 is congruent to 5, and the limbs span 132 bits, so overflow wraps around with a factor of 5 * 4.
        long s1 = r1 * 20;
        long s2 = r2 * 20;
        for (int at = from; at < until; at += BLOCK_BYTES) {
            long low = (long) LONG.get(in, at);
            long high = (long) LONG.get(in, at + 8);
            a0 += low & LIMB;
            a1 += (low >>> 44 | high << 20) & LIMB;
            a2 += high >>> 24 | END_OF_BLOCK;
            long low0 = (a0 * r0 & LIMB) + (a1 * s2 & LIMB) + (a2 * s1 & LIMB);
            long low1 = (a0 * r1 & LIMB) + (a1 * r0 & LIMB) + (a2 * s2 & LIMB);
            long low2 = (a0 * r2 & LIMB) + (a1 * r1 & LIMB) + (a2 * r0 & LIMB);
            long high0 = highProduct(a0, r0) + highProduct(a1, s2) + highProduct(a2, s1);
            long high1 = highProduct(a0, r1) + highProduct(a1, r0) + highProduct(a2, s2);
            long high2 = highProduct(a0, r2) + highProduct(a1, r1) + highProduct(a2, r0);
            a0 = low0 & LIMB;
            low1 += high0 + (low0 >>> 44);
            a1 = low1 & LIMB;
            low2 += high1 + (low1 >>> 44);
            a2 = low2 & LAST_LIMB;
            a0 += ((high2 << 2) + (low2 >>> 42)) * 5;
            a1 += a0 >>> 44;
            a0 &= LIMB;
        }
        h0 = a0;
        h1 = a1;
        h2 = a2;
    }

    /**
     * Returns the product shifted right by 44 bits. The limb has at most 45 bits and the factor 49, so neither shift
     * overflows.
     */
    private static long highProduct(long limb, long factor) {
        return Math.multiplyHigh(limb << 18, factor << 2);
    }

    /** Writes the 16-byte tag of all data added so far. */
    void tag(byte[] out, int to) {
        carry();
        carry();
        // Compute h − p = h + 5 − 2^130, and select it if it is not negative.
        long g0 = h0 + 5;
        long g1 = h1 + (g0 >>> 44);
        long g2 = h2 + (g1 >>> 44) - (1L << 42);
        long keep = g2 >> 63;
        h0 = (h0 & keep) | (g0 & LIMB & ~keep);
        h1 = (h1 & keep) | (g1 & LIMB & ~keep);
        h2 = (h2 & keep) | (g2 & ~keep);
        long low = h0 | h1 << 44;
        long high = h1 >>> 20 | h2 << 24;
        long sum = low + lowKey;
        long carry = ((low & lowKey) | ((low | lowKey) & ~sum)) >>> 63;
        LONG.set(out, to, sum);
        LONG.set(out, to + 8, high + highKey + carry);
    }

    private void carry() {
        h1 += h0 >>> 44;
        h0 &= LIMB;
        h2 += h1 >>> 44;
        h1 &= LIMB;
        h0 += (h2 >>> 42) * 5;
        h2 &= LAST_LIMB;
    }

    /** Returns whether the given tag matches all data added so far. */
    boolean matches(byte[] in, int from) {
        byte[] expected = new byte[BLOCK_BYTES];
        tag(expected, 0);
        return MessageDigest.isEqual(expected, Arrays.copyOfRange(in, from, from + BLOCK_BYTES));
    }
}
