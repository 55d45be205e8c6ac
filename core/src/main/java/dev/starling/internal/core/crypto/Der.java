package dev.starling.internal.core.crypto;

import java.io.IOException;
import java.util.Arrays;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERSequence;

/**
 * Applies BouncyCastle's ASN.1 codec to untrusted input. Every failure is an {@link IllegalArgumentException}. BouncyCastle limits the depth
 * of nesting, and checks each length against the input before it allocates.
 */
final class Der {
    /** The size of a SEQUENCE whose length has two bytes, which suffices for all keys and certificates. */
    static final int BYTES_MAX = 4 + 0xffff;

    private Der() {}

    /**
     * Parses exactly one element, in which all strings are primitive and all lengths definite and in their shortest form (X.690 §10.1 and
     * §10.2). {@link #encode} therefore returns the received bytes for each part of it.
     */
    static ASN1Primitive parse(byte[] der) {
        ASN1Primitive parsed = parseBer(der);
        if (!Arrays.equals(encode(parsed), der)) {
            throw new IllegalArgumentException("an ASN.1 element is not in its shortest form");
        }
        return parsed;
    }

    /** Parses exactly one element in any encoding that BER allows. */
    static ASN1Primitive parseBer(byte[] ber) {
        if (ber.length == 0 || ber.length > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "an ASN.1 element must have 1 to " + BYTES_MAX + " bytes, not " + ber.length);
        }
        try {
            return ASN1Primitive.fromByteArray(ber);
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException("malformed ASN.1: " + e.getMessage(), e);
        }
    }

    static byte[] encode(ASN1Encodable element) {
        try {
            return element.toASN1Primitive().getEncoded(ASN1Encoding.DL);
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot encode an ASN.1 element", e);
        }
    }

    static ASN1Sequence sequence(ASN1Encodable... fields) {
        return new DERSequence(fields);
    }

    /** Returns the fields of a SEQUENCE, which must have exactly {@code count}. */
    static ASN1Encodable[] fields(ASN1Encodable sequence, int count) {
        return fields(sequence, count, count);
    }

    static ASN1Encodable[] fields(ASN1Encodable sequence, int min, int max) {
        ASN1Encodable[] fields = as(ASN1Sequence.class, sequence).toArray();
        if (fields.length < min || fields.length > max) {
            throw new IllegalArgumentException(
                    "an ASN.1 SEQUENCE must have " + min + " to " + max + " fields, not " + fields.length);
        }
        return fields;
    }

    /** Returns the content of a BIT STRING of whole bytes. */
    static byte[] bits(ASN1Encodable element) {
        ASN1BitString bits = as(ASN1BitString.class, element);
        if (bits.getPadBits() != 0) {
            throw new IllegalArgumentException("expected a BIT STRING of whole bytes");
        }
        return bits.getOctets();
    }

    static <T extends ASN1Primitive> T as(Class<T> type, ASN1Encodable element) {
        if (!type.isInstance(element)) {
            throw new IllegalArgumentException("expected an ASN.1 element of the type " + type.getSimpleName());
        }
        return type.cast(element);
    }
}
