package dev.starling.internal.webrtc.dtls;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.JdkCrypto;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;

/**
 * The hash of a certificate (RFC 8122 §5).
 *
 * @param algorithm {@code sha-256}, {@code sha-384} or {@code sha-512}
 */
public record Fingerprint(String algorithm, Bytes digest) {
    /** The algorithm that every implementation supports. */
    public static final String SHA_256 = "sha-256";

    private static final Map<String, Integer> DIGEST_BYTES = Map.of(SHA_256, 32, "sha-384", 48, "sha-512", 64);

    public Fingerprint {
        if (digest.length() != DIGEST_BYTES.getOrDefault(algorithm, -1)) {
            throw new IllegalArgumentException("a fingerprint must be a whole sha-256, sha-384 or sha-512 hash, not "
                    + digest.length() + " bytes of " + algorithm);
        }
    }

    /** Returns whether the algorithm is strong enough to be accepted. */
    public static boolean supports(String algorithm) {
        return DIGEST_BYTES.containsKey(algorithm);
    }

    /** Returns the SHA-256 fingerprint of a certificate in DER. */
    public static Fingerprint of(Bytes certificate) {
        return new Fingerprint(SHA_256, Bytes.wrap(Hashes.sha256(certificate.backingArray())));
    }

    boolean matches(Bytes certificate) {
        MessageDigest hash = JdkCrypto.digest(algorithm.toUpperCase(Locale.ROOT));
        return MessageDigest.isEqual(hash.digest(certificate.backingArray()), digest.backingArray());
    }

    /** Returns the form that SDP uses, such as {@code sha-256 4A:AD:…}. */
    @Override
    public String toString() {
        return algorithm + " " + HexFormat.ofDelimiter(":").withUpperCase().formatHex(digest.backingArray());
    }
}
