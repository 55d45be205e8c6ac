package dev.starling.internal.core.encoding;

import dev.starling.internal.core.util.VarintDecoder;

/**
 * Encodes and decodes unsigned varints (multiformats unsigned-varint). Each byte holds 7 bits, least significant first.
 * A varint has at most 9 bytes, so values range from 0 to 2⁶³−1. Only the minimal form is accepted, so the
 * {@link #length} of a decoded value is the number of bytes consumed. All methods are thread-safe.
 */
public final class Varint {
    /** The maximum length of a varint, in bytes. */
    public static final int BYTES_MAX = VarintDecoder.MINIMAL_BYTES_MAX;

    /** The result of {@link #tryDecode} when the input ends before the varint does. */
    public static final long INCOMPLETE = -1;

    private Varint() {}

    /**
     * Returns the encoded length of {@code value}, from 1 to 9 bytes.
     *
     * @throws IllegalArgumentException if {@code value} is negative
     */
    public static int length(long value) {
        if (value < 0) {
            throw new IllegalArgumentException("a varint must be from 0 to 2^63-1, not " + value);
        }
        return Math.max(1, (70 - Long.numberOfLeadingZeros(value)) / 7);
    }

    /**
     * Encodes {@code value} into a new array.
     *
     * @throws IllegalArgumentException if {@code value} is negative
     */
    public static byte[] encode(long value) {
        byte[] out = new byte[length(value)];
        encode(value, out, 0);
        return out;
    }

    /**
     * Writes {@code value} to {@code out}, starting at index {@code at}.
     *
     * @return the index after the last byte written
     * @throws IllegalArgumentException if {@code value} is negative
     * @throws IndexOutOfBoundsException if {@code out} is too short
     */
    public static int encode(long value, byte[] out, int at) {
        int end = at + length(value);
        long rest = value;
        for (int i = at; i < end - 1; i++) {
            out[i] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        out[end - 1] = (byte) rest;
        return end;
    }

    /**
     * Decodes the varint that starts at index {@code from} and must end before index {@code to}.
     *
     * @throws IllegalArgumentException if it is truncated, longer than 9 bytes or not in minimal form
     */
    public static long decode(byte[] in, int from, int to) {
        long value = tryDecode(in, from, to);
        if (value == INCOMPLETE) {
            throw new IllegalArgumentException("a varint is cut off after " + (to - from) + " bytes");
        }
        return value;
    }

    /**
     * Decodes a varint like {@link #decode}, but returns {@link #INCOMPLETE} if more bytes are needed. Use this when
     * reading from a stream.
     *
     * @throws IllegalArgumentException if it is longer than 9 bytes or not in minimal form
     */
    public static long tryDecode(byte[] in, int from, int to) {
        long value = 0;
        for (int i = from; i < to; i++) {
            value = VarintDecoder.addMinimal(value, i - from, in[i], BYTES_MAX);
            if (in[i] >= 0) {
                return value;
            }
        }
        return INCOMPLETE;
    }
}
