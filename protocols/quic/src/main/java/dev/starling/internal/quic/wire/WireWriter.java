package dev.starling.internal.quic.wire;

import dev.starling.core.Bytes;
import java.util.Arrays;
import java.util.Objects;

/** A reusable cursor that writes into a fixed array. The caller checks {@link #remaining} before it writes. */
public final class WireWriter {
    public static final long VARINT_MAX = (1L << 62) - 1;
    public static final int VARINT_BYTES_MAX = 8;

    private final byte[] array;
    private int position;
    private int end;

    public WireWriter(int capacity) {
        array = new byte[capacity];
        end = capacity;
    }

    public static int varintBytes(long value) {
        if (value < 1 << 14) {
            return value < 1 << 6 ? 1 : 2;
        }
        return value < 1 << 30 ? 4 : 8;
    }

    /** Checks a value that an application has passed. */
    public static long requireVarint(long value) {
        if (value < 0 || value > VARINT_MAX) {
            throw new IllegalArgumentException("QUIC's integers range from 0 to 2^62 - 1, but the value is " + value);
        }
        return value;
    }

    public void reset(int position, int end) {
        this.position = position;
        this.end = end;
    }

    public byte[] array() {
        return array;
    }

    public int position() {
        return position;
    }

    public int remaining() {
        return end - position;
    }

    /** Reserves bytes for the caller to fill, and returns the offset of the first of them in {@link #array}. */
    public int reserve(int count) {
        int start = Objects.checkFromIndexSize(position, count, end);
        position += count;
        return start;
    }

    public WireWriter u8(int value) {
        array[reserve(1)] = (byte) value;
        return this;
    }

    /** Writes the lowest bytes of an integer in big-endian order. */
    public WireWriter number(int bytes, long value) {
        numberAt(reserve(bytes), bytes, value);
        return this;
    }

    public void numberAt(int offset, int bytes, long value) {
        for (int i = 0; i < bytes; i++) {
            array[offset + i] = (byte) (value >>> (8 * (bytes - 1 - i)));
        }
    }

    /** Writes a variable-length integer (RFC 9000 §16) in its shortest form. */
    public WireWriter varint(long value) {
        int bytes = varintBytes(value);
        return number(bytes, value | (long) Integer.numberOfTrailingZeros(bytes) << (8 * bytes - 2));
    }

    public WireWriter bytes(Bytes value) {
        System.arraycopy(value.backingArray(), 0, array, reserve(value.length()), value.length());
        return this;
    }

    /** Writes zeros up to an offset, unless the position is already beyond it. */
    public void padTo(int offset) {
        if (offset > position) {
            Arrays.fill(array, reserve(offset - position), offset, (byte) 0);
        }
    }

    public Bytes toBytes() {
        return Bytes.of(array, 0, position);
    }
}
