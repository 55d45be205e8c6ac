package dev.starling.internal.core.util;

/**
 * Decodes untrusted varints, whose bytes each hold 7 bits, least significant first. The last byte is the one without the high bit. An
 * instance takes the bytes of successive varints as they arrive. A caller that has all the bytes can use the static methods, which allocate
 * nothing. Malformed input causes an {@link IllegalArgumentException}.
 */
public final class VarintDecoder {
    /** The maximum length of a minimal varint, which holds 63 bits (multiformats, unsigned-varint). */
    public static final int MINIMAL_BYTES_MAX = 9;

    /** The maximum length of a protobuf varint. Its last byte holds only the 64th bit. */
    private static final int PROTOBUF_BYTES_MAX = 10;

    private final boolean minimal;
    private final int bytesMax;
    private long value;
    private int count;

    private VarintDecoder(boolean minimal, int bytesMax) {
        this.minimal = minimal;
        this.bytesMax = bytesMax;
    }

    /** Returns a decoder for the varints of multiformats, which must be in their minimal form. */
    public static VarintDecoder minimal() {
        return minimal(MINIMAL_BYTES_MAX);
    }

    /** Returns a decoder for minimal varints that fails as soon as one needs more than {@code bytesMax} bytes. */
    public static VarintDecoder minimal(int bytesMax) {
        return new VarintDecoder(/* minimal= */ true, Math.min(bytesMax, MINIMAL_BYTES_MAX));
    }

    /** Returns a decoder for the varints of protobuf, which have 64 bits and may be longer than necessary. */
    public static VarintDecoder protobuf() {
        return new VarintDecoder(/* minimal= */ false, PROTOBUF_BYTES_MAX);
    }

    /** Takes the next byte, and returns whether it completes a varint. The byte after that begins another varint. */
    public boolean add(byte next) {
        long before = count == 0 ? 0 : value;
        value = minimal ? addMinimal(before, count, next, bytesMax) : addProtobuf(before, count, next);
        count = next < 0 ? count + 1 : 0;
        return count == 0;
    }

    /** Returns the varint that {@link #add} has just completed. A protobuf varint from 2⁶³ is negative. */
    public long value() {
        return value;
    }

    /** Returns whether a varint has begun and is not complete. */
    public boolean isIncomplete() {
        return count > 0;
    }

    /** Adds the byte at {@code index} of a minimal varint to the value of the bytes before it. */
    public static long addMinimal(long value, int index, byte next, int bytesMax) {
        if (next < 0 && index + 1 >= bytesMax) {
            throw new IllegalArgumentException("a varint is longer than " + bytesMax + " bytes");
        }
        if (next == 0 && index > 0) {
            throw new IllegalArgumentException(
                    "the varint of " + value + " is not in minimal form: " + (index + 1) + " bytes");
        }
        return withBits(value, index, next);
    }

    /** Adds the byte at {@code index} of a protobuf varint to the value of the bytes before it. */
    public static long addProtobuf(long value, int index, byte next) {
        if (index + 1 >= PROTOBUF_BYTES_MAX && (next & 0xfe) != 0) {
            throw new IllegalArgumentException("a number in a protobuf message has more than 64 bits");
        }
        return withBits(value, index, next);
    }

    private static long withBits(long value, int index, byte next) {
        return value | (long) (next & 0x7f) << (7 * index);
    }
}
