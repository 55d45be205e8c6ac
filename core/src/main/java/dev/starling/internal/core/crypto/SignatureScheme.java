package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The signature schemes of TLS 1.3 handshakes and certificates (RFC 8446 §4.2.3), in Starling's order of preference.
 * The constants are immutable and thread-safe.
 */
@SuppressWarnings("ImmutableEnumChecker") // Bytes is immutable, but not annotated so
public enum SignatureScheme {
    /** Ed25519. */
    ED25519(0x0807, true, "300506032b6570"),
    /** ECDSA on P-256, SHA-256. */
    ECDSA_SECP256R1_SHA256(0x0403, true, "300a06082a8648ce3d040302"),
    /** ECDSA on P-384, SHA-384. */
    ECDSA_SECP384R1_SHA384(0x0503, true, "300a06082a8648ce3d040303"),
    /** RSASSA-PSS with an ordinary RSA key, SHA-256. */
    RSA_PSS_RSAE_SHA256(0x0804, true, ""),
    /** RSASSA-PSS with an ordinary RSA key, SHA-384. */
    RSA_PSS_RSAE_SHA384(0x0805, true, ""),
    /** RSASSA-PSS with an ordinary RSA key, SHA-512. */
    RSA_PSS_RSAE_SHA512(0x0806, true, ""),
    /** RSASSA-PKCS1-v1_5 with SHA-256, which is valid only in certificates. */
    RSA_PKCS1_SHA256(0x0401, false, "300d06092a864886f70d01010b0500"),
    /** RSASSA-PKCS1-v1_5 with SHA-384, which is valid only in certificates. */
    RSA_PKCS1_SHA384(0x0501, false, "300d06092a864886f70d01010c0500"),
    /** RSASSA-PKCS1-v1_5 with SHA-512, which is valid only in certificates. */
    RSA_PKCS1_SHA512(0x0601, false, "300d06092a864886f70d01010d0500");

    private static final SignatureScheme[] ALL = values();

    private final int number;
    private final boolean handshakes;
    private final Bytes algorithm;

    SignatureScheme(int number, boolean handshakes, String algorithmHex) {
        this.number = number;
        this.handshakes = handshakes;
        algorithm = Bytes.fromHex(algorithmHex);
    }

    /** Returns the 16-bit code used on the wire. */
    public int number() {
        return number;
    }

    /** Returns whether this scheme may sign the CertificateVerify message. */
    public boolean signsHandshakes() {
        return handshakes;
    }

    /**
     * Returns the DER AlgorithmIdentifier used in certificates, or empty bytes if certificates may not use this scheme.
     */
    Bytes algorithm() {
        return algorithm;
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
    static @Nullable SignatureScheme ofAlgorithm(Bytes algorithm) {
        for (SignatureScheme scheme : ALL) {
            if (!algorithm.isEmpty() && scheme.algorithm.equals(algorithm)) {
                return scheme;
            }
        }
        return null;
    }
}
