package dev.starling.core;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;

/**
 * An immutable byte string with value equality, unsigned lexicographic order and a hash code that is the same in every
 * JVM. Instances are thread-safe and can be used as map keys. Because the class is comparable, hash maps withstand
 * deliberately chosen collisions.
 */
public final class Bytes implements Comparable<Bytes> {
    /** The empty byte string. */
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private static final HexFormat HEX = HexFormat.of();

    private final byte[] array;
    private int hash;

    private Bytes(byte[] array) {
        this.array = array;
    }

    /** Returns a copy of {@code bytes}. */
    public static Bytes of(byte... bytes) {
        return bytes.length == 0 ? EMPTY : new Bytes(bytes.clone());
    }

    /**
     * Returns a copy of {@code length} bytes, starting at {@code offset}.
     *
     * @throws IndexOutOfBoundsException if the range is not within the array
     */
    public static Bytes of(byte[] bytes, int offset, int length) {
        // copyOfRange would pad a range that is too long with zeros.
        Objects.checkFromIndexSize(offset, length, bytes.length);
        return length == 0 ? EMPTY : new Bytes(Arrays.copyOfRange(bytes, offset, offset + length));
    }

    /** Wraps {@code bytes} without copying them. The caller must not modify the array afterwards. */
    public static Bytes wrap(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new Bytes(bytes);
    }

    /** Returns the UTF-8 encoding of {@code text}. */
    public static Bytes utf8(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Parses hexadecimal digits in upper or lower case.
     *
     * @throws IllegalArgumentException if {@code hex} has an odd length or contains any other character
     */
    public static Bytes fromHex(String hex) {
        return wrap(HEX.parseHex(hex));
    }

    /** Returns the concatenation of {@code parts}. */
    public static Bytes concat(Bytes... parts) {
        int length = 0;
        for (Bytes part : parts) {
            length += part.array.length;
        }
        byte[] all = new byte[length];
        int at = 0;
        for (Bytes part : parts) {
            System.arraycopy(part.array, 0, all, at, part.array.length);
            at += part.array.length;
        }
        return wrap(all);
    }

    /** Returns the number of bytes. */
    public int length() {
        return array.length;
    }

    /** Returns whether the length is zero. */
    public boolean isEmpty() {
        return array.length == 0;
    }

    /** Returns the signed byte at {@code index}. */
    public byte at(int index) {
        return array[index];
    }

    /**
     * Returns the hexadecimal digit (0 to 15) at {@code index}. Each byte has two digits, and the high one comes first.
     */
    public int nibble(int index) {
        int b = array[index >> 1];
        return (index & 1) == 0 ? (b >> 4) & 15 : b & 15;
    }

    /** Returns a copy of the bytes. */
    public byte[] toArray() {
        return array.clone();
    }

    /** Returns the backing array without copying it. The caller must not modify it. */
    public byte[] backingArray() {
        return array;
    }

    /**
     * Returns the bytes from {@code from} (inclusive) to {@code to} (exclusive).
     *
     * @throws IndexOutOfBoundsException if the range is not within this byte string
     */
    public Bytes slice(int from, int to) {
        return from == 0 && to == array.length ? this : of(array, from, to - from);
    }

    /** Returns whether every byte is zero, which is also true of the empty byte string. */
    public boolean isZero() {
        for (byte b : array) {
            if (b != 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns the bytes as lower-case hexadecimal digits. */
    public String hex() {
        return HEX.formatHex(array);
    }

    /** Decodes the bytes as UTF-8. Malformed input becomes U+FFFD. */
    public String text() {
        return new String(array, StandardCharsets.UTF_8);
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(array, other.array);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes that && Arrays.equals(array, that.array);
    }

    @Override
    public int hashCode() {
        int h = hash;
        if (h == 0) {
            h = Arrays.hashCode(array);
            hash = h;
        }
        return h;
    }

    /** Returns the bytes in hexadecimal for display, truncated after 32 bytes. */
    @Override
    public String toString() {
        return array.length <= 32 ? hex() : HEX.formatHex(array, 0, 32) + "…(" + array.length + " bytes)";
    }
}
