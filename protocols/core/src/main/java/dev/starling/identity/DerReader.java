package dev.starling.identity;

import dev.starling.core.Bytes;
import java.util.Arrays;

/**
 * A reader for untrusted ASN.1 in DER (X.690 §10). It accepts only definite lengths in their shortest form, never reads
 * past the end, and checks each length before copying. Malformed input causes an {@link IllegalArgumentException}.
 */
final class DerReader {
    static final int BOOLEAN = 0x01;
    static final int INTEGER = 0x02;
    static final int BIT_STRING = 0x03;
    static final int OCTET_STRING = 0x04;
    static final int OBJECT_IDENTIFIER = 0x06;
    static final int UTF8_STRING = 0x0c;
    static final int UTC_TIME = 0x17;
    static final int GENERALIZED_TIME = 0x18;
    static final int SEQUENCE = 0x30;
    static final int SET = 0x31;

    private final byte[] in;
    private final int end;
    private int at;

    private DerReader(byte[] in, int from, int end) {
        this.in = in;
        at = from;
        this.end = end;
    }

    /** Returns a reader for all of {@code der}, which must not be modified while it is read. */
    static DerReader of(byte[] der) {
        return new DerReader(der, 0, der.length);
    }

    boolean hasMore() {
        return at < end;
    }

    /** Returns whether the next element has the given tag. */
    boolean isNext(int tag) {
        return at < end && (in[at] & 0xff) == tag;
    }

    /** Consumes the next element, which must have the given tag, and returns a reader for its content. */
    DerReader enter(int tag) {
        if (!isNext(tag)) {
            throw new IllegalArgumentException("expected DER tag 0x" + Integer.toHexString(tag) + " at offset " + at);
        }
        at++;
        int length = length();
        if (length > end - at) {
            throw new IllegalArgumentException(
                    "a DER element of " + length + " bytes at offset " + at + " exceeds its container");
        }
        DerReader content = new DerReader(in, at, at + length);
        at += length;
        return content;
    }

    /** Reads the content of the next element, which must have the given tag. */
    byte[] content(int tag) {
        DerReader content = enter(tag);
        return Arrays.copyOfRange(in, content.at, content.end);
    }

    /** Reads the next element including its tag and length. It must have the given tag. */
    Bytes element(int tag) {
        int from = at;
        enter(tag);
        return Bytes.of(in, from, at - from);
    }

    /** Reads the content of the next element, which must be a BIT STRING of whole bytes. */
    byte[] bits() {
        DerReader content = enter(BIT_STRING);
        if (content.at == content.end || in[content.at] != 0) {
            throw new IllegalArgumentException("expected a BIT STRING of whole bytes");
        }
        return Arrays.copyOfRange(in, content.at + 1, content.end);
    }

    /** Checks that no bytes follow the last element. */
    void finish() {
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
        if (count < 1 || count > 3) {
            throw new IllegalArgumentException("unsupported DER length field of " + count + " bytes");
        }
        int length = 0;
        for (int i = 0; i < count; i++) {
            length = length << 8 | octet();
        }
        if (length < 0x80 || length < 1 << (8 * (count - 1))) {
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
