package dev.starling.internal.core.crypto;

import dev.starling.identity.Identity;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The two TLS certificates of a host: one with a P-256 key, which all implementations can verify, and one with an
 * Ed25519 key, which is faster. The remote peer's preference selects one (RFC 8446 §4.4.2.2). js-libp2p, go-libp2p and
 * rust-libp2p prefer P-256, and Starling prefers Ed25519.
 *
 * <p>A host creates one instance and shares it among its connections. Instances are immutable and thread-safe.
 */
public final class HostCertificates {
    private final Supplier<HostCertificate> newP256;
    private final HostCertificate ed25519;

    /** This is created on first use, because it takes longer than a handshake and Starling peers never ask for it. */
    private @Nullable HostCertificate p256;

    private HostCertificates(Identity identity, RandomGenerator random, HostCertificate.Validity period) {
        newP256 = HostCertificate.deferredP256(identity, random, period);
        ed25519 = HostCertificate.ed25519(identity, random, period);
    }

    /** This needs no lock, because threads that race create equal, immutable certificates. */
    private HostCertificate p256() {
        HostCertificate certificate = p256;
        if (certificate == null) {
            certificate = newP256.get();
            p256 = certificate;
        }
        return certificate;
    }

    /**
     * Creates new certificates that are valid from one hour ago for 100 years.
     *
     * @param random the source of the keys, which must be cryptographically strong outside simulations
     * @param epochMs the current time, in milliseconds since 1970-01-01T00:00Z
     */
    public static HostCertificates make(Identity identity, RandomGenerator random, long epochMs) {
        return new HostCertificates(identity, random, HostCertificate.Validity.from(epochMs));
    }

    /**
     * Creates new certificates that are valid from 1970 to 4096, so that neither side's clock matters.
     *
     * @param random the source of the keys, which must be cryptographically strong outside simulations
     */
    public static HostCertificates make(Identity identity, RandomGenerator random) {
        return new HostCertificates(identity, random, HostCertificate.Validity.ALWAYS);
    }

    /**
     * Returns the certificate that the remote peer prefers.
     *
     * @param schemes the wire codes of the signature schemes that the peer supports, most preferred first
     * @return the certificate, or null if the peer supports neither
     */
    public @Nullable HostCertificate preferred(int... schemes) {
        for (int scheme : schemes) {
            if (scheme == SignatureScheme.ECDSA_SECP256R1_SHA256.number()) {
                return p256();
            }
            if (scheme == ed25519.scheme().number()) {
                return ed25519;
            }
        }
        return null;
    }
}
