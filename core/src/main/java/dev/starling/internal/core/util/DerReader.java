package dev.starling.internal.core.util;

import java.math.BigInteger;
import java.util.Arrays;

/**
 * A reader for untrusted ASN.1 in DER (X.690 §10) with tags of one byte. It accepts only definite lengths, never reads past the end of an
 * element, and checks each length before copying. Malformed input causes an {@link IllegalArgumentException}.
 */
public final class DerReader {
    public static final int BOOLEAN = 0x01;
    public static final int INTEGER = 0x02;
    public static final int BIT_STRING = 0x03;
    public static final int OCTET_STRING = 0x04;
    public static final int OBJECT_IDENTIFIER = 0x06;
    public static final int UTF8_STRING = 0x0c;
    public static final int UTC_TIME = 0x17;
    public static final int GENERALIZED_TIME = 0x18;
    public static final int SEQUENCE = 0x30;
    public static final int SET = 0x31;

    /** Three bytes describe 16 MiB, and cannot overflow an {@code int}. */
    public static final int LENGTH_BYTES_MAX = 3;

    private final byte[] in;
    private final int end;
    private final int lengthBytesMax;
    private final boolean shortestLengths;
    private int at;

    private DerReader(byte[] in, int from, int end, int lengthBytesMax, boolean shortestLengths) {
        this.in = in;
        at = from;
        this.end = end;
        this.lengthBytesMax = lengthBytesMax;
        this.shortestLengths = shortestLengths;
    }

    /** Returns a reader for all of {@code der}, which must not be modified while it is read. Each length must have its shortest form. */
    public static DerReader of(byte[] der) {
        return new DerReader(der, 0, der.length, LENGTH_BYTES_MAX, /* shortestLengths= */ true);
    }

    /**
     * Returns a reader that also accepts lengths in a longer form than necessary, as BER does (X.690 §8.1.3.5).
     *
     * @param lengthBytesMax the maximum number of bytes of a length in the long form, up to {@link #LENGTH_BYTES_MAX}
     */
    public static DerReader withPaddedLengths(byte[] der, int lengthBytesMax) {
        return new DerReader(
                der, 0, der.length, Math.min(lengthBytesMax, LENGTH_BYTES_MAX), /* shortestLengths= */ false);
    }

    public boolean hasMore() {
        return at < end;
    }

    /** Returns whether the next element has the given tag. */
    public boolean isNext(int tag) {
        return at < end && (in[at] & 0xff) == tag;
    }

    /** Returns the tag of the next element, without consuming it. */
    public int nextTag() {
        if (!hasMore()) {
            throw new IllegalArgumentException("expected a DER element at offset " + at);
        }
        return in[at] & 0xff;
    }

    /** Consumes the next element, which must have the given tag, and returns a reader for its content. */
    public DerReader enter(int tag) {
        if (!isNext(tag)) {
            throw new IllegalArgumentException("expected DER tag 0x" + Integer.toHexString(tag) + " at offset " + at);
        }
        at++;
        int length = length();
        if (length > end - at) {
            throw new IllegalArgumentException(
                    "a DER element of " + length + " bytes at offset " + at + " exceeds its container");
        }
        DerReader content = new DerReader(in, at, at + length, lengthBytesMax, shortestLengths);
        at += length;
        return content;
    }

    /** Reads the content of the next element, which must have the given tag. */
    public byte[] content(int tag) {
        DerReader content = enter(tag);
        return Arrays.copyOfRange(in, content.at, content.end);
    }

    /** Reads the next element including its tag and length. It must have the given tag. */
    public byte[] element(int tag) {
        int from = at;
        enter(tag);
        return Arrays.copyOfRange(in, from, at);
    }

    /** Reads the content of the next element, which must be a BIT STRING of whole bytes. */
    public byte[] bits() {
        DerReader content = enter(BIT_STRING);
        if (content.at == content.end || in[content.at] != 0) {
            throw new IllegalArgumentException("expected a BIT STRING of whole bytes");
        }
        return Arrays.copyOfRange(in, content.at + 1, content.end);
    }

    /** Reads the next element, which must be a non-negative INTEGER in its shortest form. */
    public BigInteger unsignedInteger() {
        byte[] value = content(INTEGER);
        if (value.length == 0 || value[0] < 0 || (value.length > 1 && value[0] == 0 && value[1] >= 0)) {
            throw new IllegalArgumentException("expected a non-negative DER INTEGER in its shortest form");
        }
        return new BigInteger(value);
    }

    /** Checks that no bytes follow the last element. */
    public void finish() {
        if (at != end) {
            throw new IllegalArgumentException((end - at) + " extra bytes follow the last DER element");
        }
    }

    private int length() {
        int first = octet();
        if (first < 0x80) {
            return first;
        }
        int count = first & 0x7f;
        if (count < 1 || count > lengthBytesMax) {
            throw new IllegalArgumentException("unsupported DER length field of " + count + " bytes");
        }
        int length = 0;
        for (int i = 0; i < count; i++) {
            length = length << 8 | octet();
        }
        if (shortestLengths && (length < 0x80 || length < 1 << (8 * (count - 1)))) {
            throw new IllegalArgumentException("a DER length is not in its shortest form");
        }
        return length;
    }

    private int octet() {
        if (at == end) {
            throw new IllegalArgumentException("a DER element is truncated in its length field");
        }
        return in[at++] & 0xff;
    }
}
