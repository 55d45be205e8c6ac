package dev.starling.internal.core.crypto;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.util.DerReader;
import java.math.BigInteger;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * The local host's TLS certificate (libp2p specs, tls). It is self-signed with a fresh key, never with the host key.
 * The libp2p Public Key Extension is its first extension, because js-libp2p looks for it there. Instances are immutable
 * and thread-safe.
 */
public final class HostCertificate {
    /** The prefix that the host key signs together with the SubjectPublicKeyInfo of the certificate's key. */
    static final Bytes SIGNATURE_PREFIX = Bytes.utf8("libp2p-tls-handshake:");

    /** The OID 1.3.6.1.4.1.53594.1.1 as a complete DER element. */
    static final Bytes EXTENSION_OID = Bytes.fromHex("060a2b0601040183a25a0101");

    /** The extended key usage serverAuth, and an alternative name (RFC 5280 §4.2.1.12, §4.2.1.6). */
    private static final Bytes HTTPS_EXTENSIONS = Bytes.concat(
            Bytes.fromHex("30130603551d25040c300a06082b06010505070301"),
            Bytes.fromHex("301b0603551d11041430128210"),
            Bytes.utf8("starling.invalid"));

    private static final Bytes P256_SPKI_PREFIX = Bytes.fromHex("3059301306072a8648ce3d020106082a8648ce3d030107034200");
    private static final Bytes ED25519_SPKI_PREFIX = Bytes.fromHex("302a300506032b6570032100");
    private static final Bytes COMMON_NAME = Bytes.fromHex("0603550403");
    private static final int VERSION_3 = 2;
    private static final int VERSION_TAG = 0xa0;
    private static final int EXTENSIONS_TAG = 0xa3;
    private static final int SERIAL_BYTES = 16;
    private static final int YEARS = 100;
    private static final int UTC_YEARS_BEGIN = 1950;
    private static final int UTC_YEARS_END = 2050;
    private static final byte[] TRUE = {(byte) 0xff};

    /** The validity period. It adds no security, because the key exists only as long as the process. */
    record Validity(LocalDateTime notBefore, LocalDateTime notAfter) {
        /** A machine without a battery-backed clock starts in 1970. The end is that of rust-libp2p's certificates. */
        static final Validity ALWAYS =
                new Validity(LocalDateTime.of(1970, 1, 1, 0, 0), LocalDateTime.of(4096, 1, 1, 0, 0));

        static Validity from(long epochMs) {
            LocalDateTime start = LocalDateTime.ofEpochSecond(Math.floorDiv(epochMs, 1000L), 0, ZoneOffset.UTC)
                    .minusHours(1);
            return new Validity(start, start.plusYears(YEARS));
        }
    }

    /** Signs with a certificate's key. */
    private interface Signer {
        byte[] sign(byte[] message);
    }

    private final SignatureScheme scheme;
    private final Signer signer;
    private final Bytes der;
    private final Supplier<Bytes> pkcs8;

    private HostCertificate(SignatureScheme scheme, Signer signer, Supplier<Bytes> pkcs8, Bytes der) {
        this.scheme = scheme;
        this.signer = signer;
        this.pkcs8 = pkcs8;
        this.der = der;
    }

    /**
     * Creates a certificate with a P-256 key, which all implementations can verify. It is valid from one hour ago for
     * 100 years.
     *
     * @param random the source of the key, which must be cryptographically strong outside simulations
     * @param epochMs the current time, in milliseconds since 1970-01-01T00:00Z
     */
    public static HostCertificate p256(Identity identity, RandomGenerator random, long epochMs) {
        return p256(identity, random, Validity.from(epochMs));
    }

    /**
     * Creates a certificate with a P-256 key that is valid from 1970 to 4096, so that neither side's clock matters.
     *
     * @param random the source of the key, which must be cryptographically strong outside simulations
     */
    public static HostCertificate p256(Identity identity, RandomGenerator random) {
        return p256(identity, random, Validity.ALWAYS);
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
        byte[] serial = asSerial(Arrays.copyOf(Hashes.sha256(key.point().backingArray()), SERIAL_BYTES));
        return make(
                SignatureScheme.ECDSA_SECP256R1_SHA256,
                key::sign,
                key::pkcs8,
                Bytes.concat(P256_SPKI_PREFIX, key.point()),
                spki -> HTTPS_EXTENSIONS.toArray(),
                serial,
                Validity.ALWAYS);
    }

    /** Draws the random values now, and leaves the slow arithmetic to the result. */
    static Supplier<HostCertificate> deferredP256(Identity identity, RandomGenerator random, Validity period) {
        BigInteger secret = P256.Scalars.draw(random);
        byte[] serial = drawSerial(random);
        return () -> p256(new P256(secret), identity, serial, period);
    }

    private static byte[] drawSerial(RandomGenerator random) {
        byte[] serial = new byte[SERIAL_BYTES];
        random.nextBytes(serial);
        return asSerial(serial);
    }

    private static byte[] asSerial(byte[] serial) {
        serial[0] = (byte) ((serial[0] & 0x3f) | 0x40); // Positive, with a fixed length.
        return serial;
    }

    private static HostCertificate p256(P256 key, Identity identity, byte[] serial, Validity period) {
        return make(
                SignatureScheme.ECDSA_SECP256R1_SHA256,
                key::sign,
                key::pkcs8,
                Bytes.concat(P256_SPKI_PREFIX, key.point()),
                spki -> extension(identity, spki),
                serial,
                period);
    }

    /** Creates a certificate with an Ed25519 key, which signs in half the time of P-256. */
    static HostCertificate ed25519(Identity identity, RandomGenerator random, long epochMs) {
        return ed25519(identity, random, Validity.from(epochMs));
    }

    static HostCertificate ed25519(Identity identity, RandomGenerator random, Validity period) {
        Identity key = Identity.generate(random);
        return make(
                SignatureScheme.ED25519,
                key::sign,
                () -> Pkcs8.encode(key),
                Bytes.concat(ED25519_SPKI_PREFIX, key.publicKey()),
                spki -> extension(identity, spki),
                drawSerial(random),
                period);
    }

    private static HostCertificate make(
            SignatureScheme scheme,
            Signer signer,
            Supplier<Bytes> pkcs8,
            Bytes publicKey,
            UnaryOperator<byte[]> extensionsOfKey,
            byte[] serial,
            Validity period) {
        byte[] spki = publicKey.toArray();

        byte[] name = name(serial);
        byte[] tbs = new DerWriter()
                .sequence(certificate -> certificate
                        .constructed(VERSION_TAG, version -> version.integer(BigInteger.valueOf(VERSION_3)))
                        .integer(new BigInteger(serial))
                        .raw(scheme.algorithm().backingArray())
                        .raw(name)
                        .sequence(validity -> time(time(validity, period.notBefore()), period.notAfter()))
                        .raw(name)
                        .raw(spki)
                        .constructed(
                                EXTENSIONS_TAG, all -> all.sequence(list -> list.raw(extensionsOfKey.apply(spki)))))
                .toArray();
        byte[] der = new DerWriter()
                .sequence(certificate -> certificate
                        .raw(tbs)
                        .raw(scheme.algorithm().backingArray())
                        .bits(signer.sign(tbs)))
                .toArray();
        return new HostCertificate(scheme, signer, pkcs8, Bytes.wrap(der));
    }

    /**
     * Returns a unique name. libp2p ignores it, but software that indexes certificates by name must not confuse them.
     */
    private static byte[] name(byte[] serial) {
        byte[] text = Bytes.of(serial).hex().getBytes(US_ASCII);
        return new DerWriter()
                .sequence(names -> names.constructed(
                        DerReader.SET,
                        set -> set.sequence(
                                pair -> pair.raw(COMMON_NAME.backingArray()).element(DerReader.UTF8_STRING, text))))
                .toArray();
    }

    /** Writes a time, with a two-digit year before 2050 (RFC 5280 §4.1.2.5). */
    private static DerWriter time(DerWriter out, LocalDateTime time) {
        boolean utc = time.getYear() >= UTC_YEARS_BEGIN && time.getYear() < UTC_YEARS_END;
        String year = utc
                ? twoDigits(time.getYear() % 100)
                : twoDigits(time.getYear() / 100) + twoDigits(time.getYear() % 100);
        String text = year
                + twoDigits(time.getMonthValue())
                + twoDigits(time.getDayOfMonth())
                + twoDigits(time.getHour())
                + twoDigits(time.getMinute())
                + twoDigits(time.getSecond())
                + "Z";
        return out.element(utc ? DerReader.UTC_TIME : DerReader.GENERALIZED_TIME, text.getBytes(US_ASCII));
    }

    private static String twoDigits(int value) {
        return value < 10 ? "0" + value : String.valueOf(value);
    }

    /**
     * Returns the libp2p extension. It is critical, as in js-libp2p, rust-libp2p and jvm-libp2p, so that software that
     * does not know it rejects the certificate.
     */
    private static byte[] extension(Identity identity, byte[] spki) {
        byte[] signedKey = new DerWriter()
                .sequence(pair -> pair.octets(PublicKey.ed25519(identity.publicKey())
                                .encoded()
                                .backingArray())
                        .octets(identity.sign(
                                Bytes.concat(SIGNATURE_PREFIX, Bytes.wrap(spki)).backingArray())))
                .toArray();
        return new DerWriter()
                .sequence(extension -> extension
                        .raw(EXTENSION_OID.backingArray())
                        .element(DerReader.BOOLEAN, TRUE)
                        .octets(signedKey))
                .toArray();
    }

    /** Returns the certificate in DER. */
    public Bytes der() {
        return der;
    }

    /** Returns the signature scheme of the certificate's key. */
    public SignatureScheme scheme() {
        return scheme;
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
        return signer.sign(message);
    }
}
