package dev.starling.internal.core.crypto;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.starling.core.Bytes;
import dev.starling.identity.KeyType;
import java.math.BigInteger;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.bouncycastle.asn1.ASN1Boolean;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1EncodableVector;
import org.bouncycastle.asn1.ASN1GeneralizedTime;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.ASN1UTCTime;
import org.bouncycastle.asn1.BERTags;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.jspecify.annotations.Nullable;

/**
 * The structure of self-signed certificates (RFC 5280 §4.1), in BouncyCastle's universal ASN.1 types. Its certificate classes reject names
 * and extensions that libp2p must ignore, and they load the JDK's date formats, which takes longer than a handshake.
 */
public final class X509 {
    static final ASN1Encodable VERSION_3 = new DERTaggedObject(0, new ASN1Integer(2));
    static final int EXTENSIONS_TAG = 3;

    /** The serial number, the algorithm, the issuer, the validity and the subject. */
    private static final int FIELDS_BEFORE_KEY = 5;

    private static final ASN1ObjectIdentifier COMMON_NAME = new ASN1ObjectIdentifier("2.5.4.3");

    /** The first of the hundred years that are written with two digits (§4.1.2.5). */
    private static final int UTC_YEAR_MIN = 1950;

    private X509() {}

    /** The period in which a certificate is valid. Both ends are inclusive and have a resolution of one second. */
    public record Validity(LocalDateTime notBefore, LocalDateTime notAfter) {
        static Validity of(ASN1Encodable sequence) {
            ASN1Encodable[] ends = Der.fields(sequence, 2);
            return new Validity(parseTime(ends[0]), parseTime(ends[1]));
        }
    }

    /**
     * A SubjectPublicKeyInfo in DER.
     *
     * @param type ECDSA or RSA, or null for any other algorithm
     */
    public record SubjectKey(@Nullable KeyType type, Bytes der) {}

    /** A certificate's key pair. */
    record Signer(SignatureScheme scheme, SubjectPublicKeyInfo publicKey, UnaryOperator<byte[]> sign) {
        static Signer of(P256 key) {
            return new Signer(SignatureScheme.ECDSA_SECP256R1_SHA256, KeyAlgorithm.P256.wrap(key.point()), key::sign);
        }
    }

    /** Returns a certificate without extensions, which depends only on the arguments. */
    public static Bytes selfSigned(P256 key, int serialBytes, String name, Validity validity) {
        return selfSigned(Signer.of(key), serial(key, serialBytes), name, validity);
    }

    static Bytes selfSigned(
            Signer key, BigInteger serial, String name, Validity validity, ASN1Encodable... extensions) {
        AlgorithmIdentifier algorithm = Objects.requireNonNull(key.scheme.algorithm);
        ASN1Encodable subject = Der.sequence(new DERSet(Der.sequence(COMMON_NAME, new DERUTF8String(name))));
        ASN1Encodable period = Der.sequence(time(validity.notBefore), time(validity.notAfter));
        ASN1EncodableVector fields = new ASN1EncodableVector();
        fields.addAll(new ASN1Encodable[] {
            VERSION_3, new ASN1Integer(serial), algorithm, subject, period, subject, key.publicKey
        });
        if (extensions.length > 0) {
            fields.add(new DERTaggedObject(EXTENSIONS_TAG, Der.sequence(extensions)));
        }
        ASN1Encodable signed = new DERSequence(fields);
        return Bytes.wrap(
                Der.encode(Der.sequence(signed, algorithm, new DERBitString(key.sign.apply(Der.encode(signed))))));
    }

    static ASN1Encodable extension(ASN1ObjectIdentifier id, boolean critical, ASN1Encodable value) {
        ASN1Encodable content = new DEROctetString(Der.encode(value));
        return critical ? Der.sequence(id, ASN1Boolean.TRUE, content) : Der.sequence(id, content);
    }

    /** Derives a serial number from a public key. */
    static BigInteger serial(P256 key, int bytes) {
        return serial(Arrays.copyOf(Hashes.sha256(key.point().backingArray()), bytes));
    }

    /** Returns a positive serial number with the length of the random bytes. */
    static BigInteger serial(byte[] random) {
        int bits = Byte.SIZE * random.length;
        return new BigInteger(1, random).clearBit(bits - 1).setBit(bits - 2);
    }

    /**
     * Returns the key of a certificate that a fingerprint authenticates. Its other fields have no meaning, and its encoding need not be unique.
     *
     * @throws IllegalArgumentException if the certificate is malformed
     */
    public static SubjectKey subjectKey(byte[] certificate) {
        ASN1Encodable[] fields = Der.fields(first(Der.parseBer(certificate)), 1, Integer.MAX_VALUE);
        int index = fields[0] instanceof ASN1TaggedObject ? 1 + FIELDS_BEFORE_KEY : FIELDS_BEFORE_KEY;
        if (index >= fields.length) {
            throw new IllegalArgumentException("the certificate has no public key");
        }
        ASN1Encodable algorithm = first(first(fields[index]));
        KeyType type = algorithm.equals(KeyAlgorithm.P256.identifier.getAlgorithm())
                ? KeyType.ECDSA
                : algorithm.equals(KeyAlgorithm.RSA.identifier.getAlgorithm()) ? KeyType.RSA : null;
        return new SubjectKey(type, Bytes.wrap(Der.encode(fields[index])));
    }

    private static ASN1Encodable first(ASN1Encodable sequence) {
        return Der.fields(sequence, 1, Integer.MAX_VALUE)[0];
    }

    private static ASN1Encodable time(LocalDateTime time) {
        boolean utc = time.getYear() >= UTC_YEAR_MIN && time.getYear() < UTC_YEAR_MIN + 100;
        long digits = 10_000L + time.getYear(); // The leading 1 keeps any zeros after it.
        for (int field : new int[] {
            time.getMonthValue(), time.getDayOfMonth(), time.getHour(), time.getMinute(), time.getSecond()
        }) {
            digits = 100 * digits + field;
        }
        byte[] text = (Long.toString(digits).substring(utc ? 3 : 1) + "Z").getBytes(US_ASCII);
        // Only BouncyCastle's parser creates a time without a date format.
        Bytes header = Bytes.of((byte) (utc ? BERTags.UTC_TIME : BERTags.GENERALIZED_TIME), (byte) text.length);
        return Der.parseBer(Bytes.concat(header, Bytes.wrap(text)).backingArray());
    }

    private static LocalDateTime parseTime(ASN1Encodable time) {
        String text = time instanceof ASN1UTCTime utc
                ? (utc.toString().compareTo("50") < 0 ? "20" : "19") + utc
                : Der.as(ASN1GeneralizedTime.class, time).getTimeString();
        if (text.length() != "YYYYMMDDhhmmssZ".length() || !text.endsWith("Z")) {
            throw new IllegalArgumentException("a time in the certificate is not in UTC with whole seconds");
        }
        long digits = Long.parseLong("1" + text.substring(0, text.length() - 1));
        return LocalDateTime.of(
                (int) (digits / 10_000_000_000L % 10_000),
                (int) (digits / 100_000_000 % 100),
                (int) (digits / 1_000_000 % 100),
                (int) (digits / 10_000 % 100),
                (int) (digits / 100 % 100),
                (int) (digits % 100));
    }
}
