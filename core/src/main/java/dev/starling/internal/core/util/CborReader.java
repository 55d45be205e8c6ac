package dev.starling.internal.core.util;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/**
 * A reader for the heads and strings of untrusted CBOR (RFC 8949 §3). It accepts heads that are longer than necessary, and checks each length
 * against the remaining input before allocating. The caller walks through nested items, and must limit their depth. Malformed input causes an
 * {@link IllegalArgumentException}.
 */
public final class CborReader {
    // The major types.
    public static final int UNSIGNED = 0;
    public static final int NEGATIVE = 1;
    public static final int BYTES = 2;
    public static final int TEXT = 3;
    public static final int ARRAY = 4;
    public static final int MAP = 5;
    public static final int TAG = 6;
    public static final int SIMPLE = 7;

    // The additional information of the major type SIMPLE.
    public static final int FALSE = 20;
    public static final int TRUE = 21;
    public static final int NULL = 22;
    public static final int UNDEFINED = 23;
    public static final int FLOAT_16 = 25;
    public static final int FLOAT_32 = 26;
    public static final int FLOAT_64 = 27;

    /** The additional information from which the argument follows in 1, 2, 4 or 8 bytes. */
    static final int ARGUMENT_FOLLOWS = 24;

    private static final int INDEFINITE = 31;
    private static final int INDEFINITE_LENGTH = -1;
    private static final byte BREAK = (byte) 0xff;

    private final ByteBuffer in;
    private final boolean indefiniteLengths;
    private int major;
    private int info;
    private long argument;

    private CborReader(ByteBuffer data, boolean indefiniteLengths) {
        in = data.slice();
        this.indefiniteLengths = indefiniteLengths;
    }

    /** Returns a reader that rejects indefinite lengths, as DAG-CBOR requires. It does not move the buffer's position. */
    public static CborReader definite(ByteBuffer data) {
        return new CborReader(data, /* indefiniteLengths= */ false);
    }

    /** Returns a reader that also accepts strings, arrays and maps of indefinite length. */
    public static CborReader withIndefiniteLengths(ByteBuffer data) {
        return new CborReader(data, /* indefiniteLengths= */ true);
    }

    /** Reads the head of the next item, and returns its major type. */
    public int readHead() {
        int first = nextByte();
        major = first >>> 5;
        info = first & 31;
        boolean indefinite = info == INDEFINITE && indefiniteLengths && major >= BYTES && major <= MAP;
        if (info > FLOAT_64 && !indefinite) {
            throw new IllegalArgumentException("a CBOR item has an indefinite or reserved length that is not allowed");
        }
        argument = info < ARGUMENT_FOLLOWS ? info : 0;
        if (info >= ARGUMENT_FOLLOWS && !indefinite) {
            for (int left = 1 << (info - ARGUMENT_FOLLOWS); left > 0; left--) {
                argument = argument << 8 | nextByte();
            }
        }
        return major;
    }

    /** Reads the head of an item of the given major type, and returns its {@link #argument}. */
    public long expect(int expected) {
        if (readHead() != expected) {
            throw new IllegalArgumentException("a CBOR item has the major type " + major + " instead of " + expected);
        }
        return argument;
    }

    /** Returns the additional information of the current head. */
    public int info() {
        return info;
    }

    /** Returns the argument of the current head. It is unsigned, so values from 2⁶³ are negative. */
    public long argument() {
        return argument;
    }

    /** Returns the number of bytes, elements or pairs in the current head, or -1 if it is indefinite. */
    public int length() {
        if (info == INDEFINITE) {
            return INDEFINITE_LENGTH;
        }
        // Every element and every byte takes at least one byte of the input.
        if (argument < 0 || argument > in.remaining()) {
            throw new IllegalArgumentException("a CBOR item is longer than its input");
        }
        return (int) argument;
    }

    /**
     * Returns whether another element follows in an array or a map, and consumes the end of one of indefinite length.
     *
     * @param count the number of elements or pairs that have been read
     * @param length the container's {@link #length}
     */
    public boolean hasMore(int count, int length) {
        if (length != INDEFINITE_LENGTH) {
            return count < length;
        }
        if (in.hasRemaining() && in.get(in.position()) == BREAK) {
            in.get();
            return false;
        }
        return true;
    }

    /** Reads a whole string of the given major type. */
    public byte[] string(int expected) {
        expect(expected);
        return content();
    }

    /** Reads the content of the string whose head has been read. */
    public byte[] content() {
        if (info != INDEFINITE) {
            return chunk();
        }
        ByteArrayOutputStream chunks = new ByteArrayOutputStream();
        for (int type = major; hasMore(0, INDEFINITE_LENGTH); ) {
            expect(type);
            if (info == INDEFINITE) {
                throw new IllegalArgumentException("a chunk of a CBOR string has an indefinite length");
            }
            chunks.writeBytes(chunk());
        }
        return chunks.toByteArray();
    }

    /** Skips the content of the string whose head has been read. */
    public void skipContent() {
        if (info == INDEFINITE) {
            content();
        } else {
            in.position(in.position() + length());
        }
    }

    /** Checks that no bytes follow the last item. */
    public void finish() {
        if (in.hasRemaining()) {
            throw new IllegalArgumentException("more bytes follow the CBOR item");
        }
    }

    private byte[] chunk() {
        byte[] bytes = new byte[length()];
        in.get(bytes);
        return bytes;
    }

    private int nextByte() {
        if (!in.hasRemaining()) {
            throw new IllegalArgumentException("the input ends inside a CBOR item");
        }
        return in.get() & 0xff;
    }
}
