package dev.starling.internal.core.crypto;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.crypto.X509.Validity;
import java.math.BigInteger;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;

/**
 * The local host's TLS certificate (libp2p specs, tls). It is self-signed with a fresh key, never with the host key.
 * The libp2p Public Key Extension is its first extension, because js-libp2p looks for it there. Instances are immutable
 * and thread-safe.
 */
public final class HostCertificate {
    static final ASN1ObjectIdentifier EXTENSION_OID = new ASN1ObjectIdentifier("1.3.6.1.4.1.53594.1.1");

    /**
     * A validity adds no security, because the key exists only as long as the process. A machine without a battery-backed clock starts in
     * 1970. The end is that of rust-libp2p's certificates.
     */
    static final Validity ALWAYS = new Validity(LocalDateTime.of(1970, 1, 1, 0, 0), LocalDateTime.of(4096, 1, 1, 0, 0));

    private static final int SERIAL_BYTES = 16;
    private static final int YEARS = 100;

    private final X509.Signer key;
    private final Supplier<Bytes> pkcs8;
    private final Bytes der;

    private HostCertificate(
            X509.Signer key, Supplier<Bytes> pkcs8, BigInteger serial, Validity period, ASN1Encodable... extensions) {
        this.key = key;
        this.pkcs8 = pkcs8;
        // libp2p ignores the name, but software that indexes certificates by name must not confuse them.
        der = X509.selfSigned(key, serial, Bytes.wrap(serial.toByteArray()).hex(), period, extensions);
    }

    static Validity validFrom(long epochMs) {
        LocalDateTime start = LocalDateTime.ofEpochSecond(Math.floorDiv(epochMs, 1000L), 0, ZoneOffset.UTC)
                .minusHours(1);
        return new Validity(start, start.plusYears(YEARS));
    }

    /**
     * Creates a certificate with a P-256 key, which all implementations can verify. It is valid from one hour ago for
     * 100 years.
     *
     * @param random the source of the key, which must be cryptographically strong outside simulations
     * @param epochMs the current time, in milliseconds since 1970-01-01T00:00Z
     */
    public static HostCertificate p256(Identity identity, RandomGenerator random, long epochMs) {
        return p256(identity, random, validFrom(epochMs));
    }

    /**
     * Creates a certificate with a P-256 key that is valid from 1970 to 4096, so that neither side's clock matters.
     *
     * @param random the source of the key, which must be cryptographically strong outside simulations
     */
    public static HostCertificate p256(Identity identity, RandomGenerator random) {
        return p256(identity, random, ALWAYS);
    }

    private static HostCertificate p256(Identity identity, RandomGenerator random, Validity period) {
        return deferredP256(identity, random, period).get();
    }

    /**
     * Derives a self-signed certificate for an HTTPS server. It has no libp2p extension, which browsers would reject, and names
     * no real host. One identity always gives the same certificate, so a browser's exception for it outlasts a restart.
     */
    public static HostCertificate forHttps(Identity identity) {
        byte[] secret = Hashes.hkdfSha256(
                identity.seed().backingArray(), "starling https certificate".getBytes(US_ASCII), P256.SECRET_BYTES);
        // Every number from 1 to 2^255 is below the order of the curve.
        P256 key = new P256(new BigInteger(1, secret).shiftRight(1).add(BigInteger.ONE));
        // The extended key usage serverAuth, and an alternative name (RFC 5280 §4.2.1.12, §4.2.1.6).
        return new HostCertificate(
                X509.Signer.of(key),
                key::pkcs8,
                X509.serial(key, SERIAL_BYTES),
                ALWAYS,
                X509.extension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth)),
                X509.extension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(new GeneralName(GeneralName.dNSName, "starling.invalid"))));
    }

    /** Draws the random values now, and leaves the slow arithmetic to the result. */
    static Supplier<HostCertificate> deferredP256(Identity identity, RandomGenerator random, Validity period) {
        BigInteger secret = P256.Scalars.draw(random);
        BigInteger serial = drawSerial(random);
        return () -> {
            P256 key = new P256(secret);
            X509.Signer signer = X509.Signer.of(key);
            return new HostCertificate(signer, key::pkcs8, serial, period, extension(identity, signer));
        };
    }

    private static BigInteger drawSerial(RandomGenerator random) {
        byte[] serial = new byte[SERIAL_BYTES];
        random.nextBytes(serial);
        return X509.serial(serial);
    }

    /** Creates a certificate with an Ed25519 key, which signs in half the time of P-256. */
    static HostCertificate ed25519(Identity identity, RandomGenerator random, long epochMs) {
        return ed25519(identity, random, validFrom(epochMs));
    }

    static HostCertificate ed25519(Identity identity, RandomGenerator random, Validity period) {
        Identity key = Identity.generate(random);
        X509.Signer signer =
                new X509.Signer(SignatureScheme.ED25519, KeyAlgorithm.ED25519.wrap(key.publicKey()), key::sign);
        return new HostCertificate(
                signer, () -> Pkcs8.encode(key), drawSerial(random), period, extension(identity, signer));
    }

    /**
     * Returns the libp2p extension. It is critical, as in js-libp2p, rust-libp2p and jvm-libp2p, so that software that
     * does not know it rejects the certificate.
     */
    private static ASN1Encodable extension(Identity identity, X509.Signer key) {
        byte[] hostKey = PublicKey.ed25519(identity.publicKey()).encoded().toArray();
        byte[] signature = identity.sign(signedByHost(key.publicKey()));
        return X509.extension(
                EXTENSION_OID, true, Der.sequence(new DEROctetString(hostKey), new DEROctetString(signature)));
    }

    /** Returns the message that the host key signs for the SubjectPublicKeyInfo of a certificate. */
    static byte[] signedByHost(ASN1Encodable keyInfo) {
        return Bytes.concat(Bytes.utf8("libp2p-tls-handshake:"), Bytes.wrap(Der.encode(keyInfo)))
                .backingArray();
    }

    /** Returns the certificate in DER. */
    public Bytes der() {
        return der;
    }

    /** Returns the signature scheme of the certificate's key. */
    public SignatureScheme scheme() {
        return key.scheme();
    }

    /**
     * Returns the certificate's private key in PKCS #8, for a TLS library that does its own signing. This is not the
     * host key.
     */
    public Bytes pkcs8() {
        return pkcs8.get();
    }

    /** Signs {@code message} with the certificate's key, using its {@link #scheme}. */
    public byte[] sign(byte[] message) {
        return key.sign().apply(message);
    }
}
