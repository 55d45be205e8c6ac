package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.core.util.DerReader;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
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
    private static final int VERSION_TAG = 0xa0;
    private static final int EXTENSIONS_TAG = 0xa3;
    private static final int UTC_DIGITS = 12;
    private static final int GENERALIZED_DIGITS = 14;
    private static final Bytes VERSION_3 = Bytes.fromHex("020102");
    private static final Bytes KEY_USAGE = Bytes.fromHex("0603551d0f");
    private static final Bytes BASIC_CONSTRAINTS = Bytes.fromHex("0603551d13");
    private static final int DIGITAL_SIGNATURE = 0x80;

    private final CertificateKey key;
    private final PublicKey hostKey;
    private final Validity validity;

    private RemoteCertificate(CertificateKey key, PublicKey hostKey, Validity validity) {
        this.key = key;
        this.hostKey = hostKey;
        this.validity = validity;
    }

    /** The validity period. Both ends are inclusive and have a resolution of one second. */
    private record Validity(LocalDateTime from, LocalDateTime until) {
        void require(long epochMs) throws CertificateRefused {
            LocalDateTime now = LocalDateTime.ofEpochSecond(Math.floorDiv(epochMs, 1000L), 0, ZoneOffset.UTC);
            if (now.isBefore(from)) {
                throw new CertificateRefused(
                        CloseCode.CERTIFICATE_EARLY.code,
                        "the certificate is valid from " + from + ", but it is " + now + " by this machine's clock");
            }
            if (now.isAfter(until)) {
                throw new CertificateRefused(
                        CloseCode.CERTIFICATE_EXPIRED.code,
                        "the certificate was valid until " + until + ", but it is " + now + " by this machine's clock");
            }
        }
    }

    /** The certificate fields that validation needs. */
    private record Parts(
            Bytes tbs, SignatureScheme scheme, byte[] signature, Validity validity, Bytes spki, Bytes signedKey) {}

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
        try {
            parts = parse(der);
        } catch (IllegalArgumentException | DateTimeException malformed) {
            throw new CertificateRefused("bad-certificate", String.valueOf(malformed.getMessage()));
        }
        parts.validity().require(epochMs);
        CertificateKey key = CertificateKey.of(parts.spki());
        if (key == null) {
            throw new CertificateRefused(
                    CertificateRefused.UNSUPPORTED_KEY,
                    "the certificate's key of " + parts.spki().length()
                            + " bytes is not P-256, P-384, Ed25519 or RSA of " + Rsa.MODULUS_BITS_MIN + " to "
                            + Rsa.MODULUS_BITS_MAX + " bits");
        }
        // Check the host key's signature first. A forger cannot produce it, and it is cheaper for most key types.
        PublicKey hostKey = hostKey(parts);
        if (!key.verify(parts.scheme(), parts.tbs().backingArray(), parts.signature())) {
            throw new CertificateRefused("bad-self-signature", "the certificate is not signed by its own key");
        }
        return new RemoteCertificate(key, hostKey, parts.validity());
    }

    private static Parts parse(Bytes der) throws CertificateRefused {
        DerReader whole = DerReader.of(der.backingArray());
        DerReader certificate = whole.enter(DerReader.SEQUENCE);
        whole.finish();
        Bytes tbs = Bytes.wrap(certificate.element(DerReader.SEQUENCE));
        Bytes algorithm = Bytes.wrap(certificate.element(DerReader.SEQUENCE));
        byte[] signature = certificate.bits();
        certificate.finish();

        DerReader outer = DerReader.of(tbs.backingArray());
        DerReader fields = outer.enter(DerReader.SEQUENCE);
        DerReader version = fields.enter(VERSION_TAG);
        if (!Bytes.wrap(version.element(DerReader.INTEGER)).equals(VERSION_3)) {
            throw new IllegalArgumentException("the peer's certificate is not an X.509 certificate of version 3");
        }
        version.finish();
        if (fields.element(DerReader.INTEGER).length > 2 + SERIAL_BYTES_MAX) {
            throw new IllegalArgumentException("the certificate's serial number is too long");
        }
        if (!Bytes.wrap(fields.element(DerReader.SEQUENCE)).equals(algorithm)) {
            throw new IllegalArgumentException("the certificate names two different signature algorithms");
        }
        fields.enter(DerReader.SEQUENCE); // issuer
        DerReader validity = fields.enter(DerReader.SEQUENCE);
        Validity valid = new Validity(time(validity), time(validity));
        validity.finish();
        fields.enter(DerReader.SEQUENCE); // subject
        Bytes spki = Bytes.wrap(fields.element(DerReader.SEQUENCE));
        Bytes signedKey = extensions(fields);
        fields.finish();
        return new Parts(tbs, scheme(algorithm, signature), signature, valid, spki, signedKey);
    }

    private static SignatureScheme scheme(Bytes algorithm, byte[] signature) throws CertificateRefused {
        SignatureScheme scheme = SignatureScheme.ofAlgorithm(algorithm);
        if (scheme == null || signature.length > SIGNATURE_BYTES_MAX) {
            throw new CertificateRefused(
                    CertificateRefused.UNSUPPORTED_KEY, "signed by an algorithm that is not accepted: " + algorithm);
        }
        return scheme;
    }

    private static LocalDateTime time(DerReader in) {
        boolean utc = in.isNext(DerReader.UTC_TIME);
        byte[] text = in.content(utc ? DerReader.UTC_TIME : DerReader.GENERALIZED_TIME);
        int digits = utc ? UTC_DIGITS : GENERALIZED_DIGITS;
        if (text.length != digits + 1 || text[digits] != 'Z') {
            throw new IllegalArgumentException(
                    "the certificate has a malformed time of " + text.length + " characters");
        }
        int at = utc ? 2 : 4;
        int year = twoDigits(text, at - 2);
        if (utc) {
            year += year < 50 ? 2000 : 1900;
        } else {
            year += 100 * twoDigits(text, 0);
        }
        return LocalDateTime.of(
                year,
                twoDigits(text, at),
                twoDigits(text, at + 2),
                twoDigits(text, at + 4),
                twoDigits(text, at + 6),
                twoDigits(text, at + 8));
    }

    private static int twoDigits(byte[] text, int at) {
        int high = text[at] - '0';
        int low = text[at + 1] - '0';
        if (high < 0 || high > 9 || low < 0 || low > 9) {
            throw new IllegalArgumentException("a time in the certificate contains a non-digit");
        }
        return 10 * high + low;
    }

    /** Checks all extensions and returns the content of the libp2p extension. */
    private static Bytes extensions(DerReader fields) throws CertificateRefused {
        Bytes signedKey = null;
        if (fields.hasMore() && !fields.isNext(EXTENSIONS_TAG)) {
            throw new IllegalArgumentException("the certificate has unique ids, which libp2p forbids");
        }
        if (fields.hasMore()) {
            DerReader tagged = fields.enter(EXTENSIONS_TAG);
            DerReader list = tagged.enter(DerReader.SEQUENCE);
            tagged.finish();
            for (int i = 0; list.hasMore(); i++) {
                if (i == EXTENSIONS_MAX) {
                    throw new IllegalArgumentException(
                            "the certificate has more than " + EXTENSIONS_MAX + " extensions");
                }
                Bytes found = extension(list.enter(DerReader.SEQUENCE));
                if (found != null && signedKey != null) {
                    throw new IllegalArgumentException("the certificate has two libp2p extensions");
                }
                signedKey = found == null ? signedKey : found;
            }
        }
        if (signedKey == null) {
            throw new CertificateRefused(
                    "no-extension", "the certificate lacks the libp2p extension with the peer's public key");
        }
        return signedKey;
    }

    private static @Nullable Bytes extension(DerReader in) throws CertificateRefused {
        Bytes oid = Bytes.wrap(in.element(DerReader.OBJECT_IDENTIFIER));
        boolean critical = false;
        if (in.isNext(DerReader.BOOLEAN)) {
            byte[] value = in.content(DerReader.BOOLEAN);
            critical = value.length != 1 || value[0] != 0;
        }
        byte[] value = in.content(DerReader.OCTET_STRING);
        in.finish();
        if (oid.equals(HostCertificate.EXTENSION_OID)) {
            return Bytes.wrap(value);
        }
        if (critical && !oid.equals(BASIC_CONSTRAINTS) && !(oid.equals(KEY_USAGE) && permitsSigning(value))) {
            throw new CertificateRefused(
                    "critical-extension", "the certificate has an unknown critical extension: " + oid);
        }
        return null;
    }

    /** Returns whether a key usage extension permits signing handshakes. */
    private static boolean permitsSigning(byte[] keyUsage) {
        DerReader in = DerReader.of(keyUsage);
        byte[] bits = in.content(DerReader.BIT_STRING);
        in.finish();
        return bits.length >= 2 && (bits[1] & DIGITAL_SIGNATURE) != 0;
    }

    private static PublicKey hostKey(Parts parts) throws CertificateRefused {
        PublicKey hostKey;
        byte[] signature;
        try {
            DerReader outer = DerReader.of(parts.signedKey().backingArray());
            DerReader pair = outer.enter(DerReader.SEQUENCE);
            outer.finish();
            hostKey = PublicKey.of(Bytes.wrap(pair.content(DerReader.OCTET_STRING)));
            signature = pair.content(DerReader.OCTET_STRING);
            pair.finish();
        } catch (IllegalArgumentException malformed) {
            throw new CertificateRefused("bad-extension", String.valueOf(malformed.getMessage()));
        }
        byte[] signed =
                Bytes.concat(HostCertificate.SIGNATURE_PREFIX, parts.spki()).backingArray();
        if (!hostKey.verify(signed, signature)) {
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
        validity.require(epochMs);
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
