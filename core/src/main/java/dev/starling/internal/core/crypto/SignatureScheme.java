package dev.starling.internal.core.crypto;

import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.jspecify.annotations.Nullable;

/**
 * The signature schemes of TLS 1.3 handshakes and certificates (RFC 8446 §4.2.3), in Starling's order of preference.
 * The constants are immutable and thread-safe.
 */
@SuppressWarnings("ImmutableEnumChecker") // An AlgorithmIdentifier is immutable, but not annotated so.
public enum SignatureScheme {
    /** Ed25519. */
    ED25519(0x0807, true, KeyAlgorithm.ED25519.identifier),
    /** ECDSA on P-256, SHA-256. */
    ECDSA_SECP256R1_SHA256(0x0403, true, identifier("1.2.840.10045.4.3.2", null)),
    /** ECDSA on P-384, SHA-384. */
    ECDSA_SECP384R1_SHA384(0x0503, true, identifier("1.2.840.10045.4.3.3", null)),
    /** RSASSA-PSS with an ordinary RSA key, SHA-256. */
    RSA_PSS_RSAE_SHA256(0x0804, true, null),
    /** RSASSA-PSS with an ordinary RSA key, SHA-384. */
    RSA_PSS_RSAE_SHA384(0x0805, true, null),
    /** RSASSA-PSS with an ordinary RSA key, SHA-512. */
    RSA_PSS_RSAE_SHA512(0x0806, true, null),
    /** RSASSA-PKCS1-v1_5 with SHA-256, which is valid only in certificates. */
    RSA_PKCS1_SHA256(0x0401, false, identifier("1.2.840.113549.1.1.11", DERNull.INSTANCE)),
    /** RSASSA-PKCS1-v1_5 with SHA-384, which is valid only in certificates. */
    RSA_PKCS1_SHA384(0x0501, false, identifier("1.2.840.113549.1.1.12", DERNull.INSTANCE)),
    /** RSASSA-PKCS1-v1_5 with SHA-512, which is valid only in certificates. */
    RSA_PKCS1_SHA512(0x0601, false, identifier("1.2.840.113549.1.1.13", DERNull.INSTANCE));

    private static final SignatureScheme[] ALL = values();

    private final int number;
    private final boolean handshakes;

    /** The identifier in certificates, or null if they may not use this scheme. */
    final @Nullable AlgorithmIdentifier algorithm;

    SignatureScheme(int number, boolean handshakes, @Nullable AlgorithmIdentifier algorithm) {
        this.number = number;
        this.handshakes = handshakes;
        this.algorithm = algorithm;
    }

    private static AlgorithmIdentifier identifier(String oid, @Nullable ASN1Encodable parameters) {
        return new AlgorithmIdentifier(new ASN1ObjectIdentifier(oid), parameters);
    }

    /** Returns the 16-bit code used on the wire. */
    public int number() {
        return number;
    }

    /** Returns whether this scheme may sign the CertificateVerify message. */
    public boolean signsHandshakes() {
        return handshakes;
    }

    /** Returns the scheme with the given wire code, or null if it is unknown. */
    public static @Nullable SignatureScheme ofNumber(int number) {
        for (SignatureScheme scheme : ALL) {
            if (scheme.number == number) {
                return scheme;
            }
        }
        return null;
    }

    /** Returns the scheme with the given AlgorithmIdentifier, or null if it is unknown. */
    static @Nullable SignatureScheme ofAlgorithm(ASN1Encodable algorithm) {
        for (SignatureScheme scheme : ALL) {
            if (scheme.algorithm != null && scheme.algorithm.equals(algorithm)) {
                return scheme;
            }
        }
        return null;
    }
}
