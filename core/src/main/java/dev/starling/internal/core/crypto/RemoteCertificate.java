package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.crypto.X509.Validity;
import dev.starling.internal.core.util.CloseCode;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1Boolean;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.jspecify.annotations.Nullable;

/**
 * The validated TLS certificate of a remote peer (libp2p specs, tls). A certificate is accepted if it is currently
 * valid, is self-signed, has no unknown critical extension, and carries a host key's signature of its own key. Names,
 * serial numbers and other extensions are ignored. Instances are immutable and thread-safe.
 */
public final class RemoteCertificate {
    /**
     * The maximum length of a certificate in bytes. Longer ones are rejected without being parsed. Two 8192-bit RSA
     * keys and their signatures need 4,300 bytes.
     */
    public static final int BYTES_MAX = 8192;

    private static final int EXTENSIONS_MAX = 32;
    private static final int SIGNATURE_BYTES_MAX = Rsa.MODULUS_BITS_MAX / 8;
    private static final int SERIAL_BYTES_MAX = 33;
    private static final int REQUIRED_FIELDS = 7;
    private static final ASN1ObjectIdentifier KEY_USAGE = new ASN1ObjectIdentifier("2.5.29.15");
    private static final ASN1ObjectIdentifier BASIC_CONSTRAINTS = new ASN1ObjectIdentifier("2.5.29.19");

    private final CertificateKey key;
    private final PublicKey hostKey;
    private final Validity validity;

    private RemoteCertificate(CertificateKey key, PublicKey hostKey, Validity validity) {
        this.key = key;
        this.hostKey = hostKey;
        this.validity = validity;
    }

    /** The certificate fields that validation needs. */
    private record Parts(
            byte[] tbs,
            SignatureScheme scheme,
            byte[] signature,
            Validity validity,
            ASN1Encodable keyInfo,
            byte[] signedKey) {}

    /**
     * Parses and validates a certificate. No content of {@code der} causes an unchecked exception.
     *
     * @param epochMs the current time, in milliseconds since 1970-01-01T00:00Z
     * @throws CertificateRefused if any check fails
     */
    public static RemoteCertificate verify(Bytes der, long epochMs) throws CertificateRefused {
        if (der.length() > BYTES_MAX) {
            throw new CertificateRefused(
                    "certificate-too-long",
                    "a certificate of " + der.length() + " bytes exceeds the limit of " + BYTES_MAX);
        }
        Parts parts;
        CertificateKey key;
        try {
            parts = parse(der);
            require(parts.validity(), epochMs);
            key = CertificateKey.of(parts.keyInfo());
        } catch (IllegalArgumentException | DateTimeException malformed) {
            throw new CertificateRefused("bad-certificate", String.valueOf(malformed.getMessage()));
        }
        if (key == null) {
            throw new CertificateRefused(
                    CertificateRefused.UNSUPPORTED_KEY,
                    "the certificate's key of " + Der.encode(parts.keyInfo()).length
                            + " bytes is not P-256, P-384, Ed25519 or RSA of " + Rsa.MODULUS_BITS_MIN + " to "
                            + Rsa.MODULUS_BITS_MAX + " bits");
        }
        // Check the host key's signature first. A forger cannot produce it, and it is cheaper for most key types.
        PublicKey hostKey = hostKey(parts);
        if (!key.verify(parts.scheme(), parts.tbs(), parts.signature())) {
            throw new CertificateRefused("bad-self-signature", "the certificate is not signed by its own key");
        }
        return new RemoteCertificate(key, hostKey, parts.validity());
    }

    private static Parts parse(Bytes der) throws CertificateRefused {
        ASN1Encodable[] certificate = Der.fields(Der.parse(der.backingArray()), 3);
        byte[] signature = Der.bits(certificate[2]);
        // The version, serial number, algorithm, issuer, validity, subject and key, and then the extensions.
        ASN1Encodable[] fields = Der.fields(certificate[0], REQUIRED_FIELDS, REQUIRED_FIELDS + 1);
        if (!Arrays.equals(Der.encode(fields[0]), Der.encode(X509.VERSION_3))) {
            throw new IllegalArgumentException("the peer's certificate is not an X.509 certificate of version 3");
        }
        if (Der.as(ASN1Integer.class, fields[1]).getValue().bitLength() >= Byte.SIZE * SERIAL_BYTES_MAX) {
            throw new IllegalArgumentException("the certificate's serial number is too long");
        }
        if (!Der.as(ASN1Sequence.class, fields[2]).equals(certificate[1])) {
            throw new IllegalArgumentException("the certificate names two different signature algorithms");
        }
        Der.as(ASN1Sequence.class, fields[3]);
        Validity validity = Validity.of(fields[4]);
        Der.as(ASN1Sequence.class, fields[5]);
        byte[] signedKey = fields.length > REQUIRED_FIELDS ? signedKey(fields[REQUIRED_FIELDS]) : null;
        if (signedKey == null) {
            throw new CertificateRefused(
                    "no-extension", "the certificate lacks the libp2p extension with the peer's public key");
        }
        SignatureScheme scheme = SignatureScheme.ofAlgorithm(certificate[1]);
        if (scheme == null || signature.length > SIGNATURE_BYTES_MAX) {
            throw new CertificateRefused(
                    CertificateRefused.UNSUPPORTED_KEY,
                    "signed by an algorithm that is not accepted: " + Bytes.wrap(Der.encode(certificate[1])));
        }
        return new Parts(Der.encode(certificate[0]), scheme, signature, validity, fields[6], signedKey);
    }

    /** Checks all extensions, and returns the content of the libp2p extension or null. */
    private static byte @Nullable [] signedKey(ASN1Encodable lastField) throws CertificateRefused {
        ASN1TaggedObject tagged = Der.as(ASN1TaggedObject.class, lastField);
        if (!tagged.hasContextTag(X509.EXTENSIONS_TAG) || !tagged.isExplicit()) {
            throw new IllegalArgumentException(
                    "the certificate has unique ids, which libp2p forbids, or malformed extensions");
        }
        byte[] signedKey = null;
        for (ASN1Encodable extension : Der.fields(tagged.getExplicitBaseObject(), 0, EXTENSIONS_MAX)) {
            ASN1Encodable[] fields = Der.fields(extension, 2, 3);
            ASN1ObjectIdentifier id = Der.as(ASN1ObjectIdentifier.class, fields[0]);
            boolean critical =
                    fields.length == 3 && Der.as(ASN1Boolean.class, fields[1]).isTrue();
            byte[] value =
                    Der.as(ASN1OctetString.class, fields[fields.length - 1]).getOctets();
            if (id.equals(HostCertificate.EXTENSION_OID)) {
                if (signedKey != null) {
                    throw new IllegalArgumentException("the certificate has two libp2p extensions");
                }
                signedKey = value;
            } else if (critical && !id.equals(BASIC_CONSTRAINTS) && !(id.equals(KEY_USAGE) && permitsSigning(value))) {
                throw new CertificateRefused(
                        "critical-extension",
                        "the certificate has an unknown critical extension: " + Bytes.wrap(Der.encode(id)));
            }
        }
        return signedKey;
    }

    /** Returns whether a key usage extension permits signing handshakes. */
    private static boolean permitsSigning(byte[] keyUsage) {
        return (Der.as(ASN1BitString.class, Der.parse(keyUsage)).intValue() & KeyUsage.digitalSignature) != 0;
    }

    private static PublicKey hostKey(Parts parts) throws CertificateRefused {
        PublicKey hostKey;
        byte[] signature;
        try {
            ASN1Encodable[] pair = Der.fields(Der.parse(parts.signedKey()), 2);
            hostKey = PublicKey.of(
                    Bytes.wrap(Der.as(ASN1OctetString.class, pair[0]).getOctets()));
            signature = Der.as(ASN1OctetString.class, pair[1]).getOctets();
        } catch (IllegalArgumentException malformed) {
            throw new CertificateRefused("bad-extension", String.valueOf(malformed.getMessage()));
        }
        if (!hostKey.verify(HostCertificate.signedByHost(parts.keyInfo()), signature)) {
            throw new CertificateRefused("bad-signature", hostKey.explainVerifyFailure("the certificate's key"));
        }
        return hostKey;
    }

    /**
     * Checks that the certificate is valid at the given time.
     *
     * @param epochMs the time, in milliseconds since 1970-01-01T00:00Z
     * @throws CertificateRefused with the code {@code certificate-early} or {@code certificate-expired}
     */
    public void requireValid(long epochMs) throws CertificateRefused {
        require(validity, epochMs);
    }

    private static void require(Validity validity, long epochMs) throws CertificateRefused {
        LocalDateTime now = LocalDateTime.ofEpochSecond(Math.floorDiv(epochMs, 1000L), 0, ZoneOffset.UTC);
        if (now.isBefore(validity.notBefore())) {
            throw new CertificateRefused(
                    CloseCode.CERTIFICATE_EARLY.code,
                    "the certificate is valid from " + validity.notBefore() + ", but it is " + now
                            + " by this machine's clock");
        }
        if (now.isAfter(validity.notAfter())) {
            throw new CertificateRefused(
                    CloseCode.CERTIFICATE_EXPIRED.code,
                    "the certificate was valid until " + validity.notAfter() + ", but it is " + now
                            + " by this machine's clock");
        }
    }

    /** Returns the host key that signed the certificate's key. */
    public PublicKey hostKey() {
        return hostKey;
    }

    /**
     * Returns whether {@code signature} is a valid signature of {@code message} by the certificate's key. Returns false
     * for malformed input.
     */
    public boolean verify(SignatureScheme scheme, byte[] message, byte[] signature) {
        return key.verify(scheme, message, signature);
    }
}
