package dev.starling.identity;

import java.util.List;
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
    private final List<HostCertificate> all;

    private HostCertificates(List<HostCertificate> all) {
        this.all = all;
    }

    /**
     * Creates new certificates that are valid from one hour ago for 100 years.
     *
     * @param random the source of the keys, which must be cryptographically strong outside simulations
     * @param epochMs the current time, in milliseconds since 1970-01-01T00:00Z
     */
    public static HostCertificates make(Identity identity, RandomGenerator random, long epochMs) {
        return new HostCertificates(List.of(
                HostCertificate.p256(identity, random, epochMs), HostCertificate.ed25519(identity, random, epochMs)));
    }

    /**
     * Creates new certificates that are valid from 1970 to 4096, so that neither side's clock matters.
     *
     * @param random the source of the keys, which must be cryptographically strong outside simulations
     */
    public static HostCertificates make(Identity identity, RandomGenerator random) {
        return new HostCertificates(List.of(
                HostCertificate.p256(identity, random),
                HostCertificate.ed25519(identity, random, HostCertificate.Validity.ALWAYS)));
    }

    /**
     * Returns the certificate that the remote peer prefers.
     *
     * @param schemes the wire codes of the signature schemes that the peer supports, most preferred first
     * @return the certificate, or null if the peer supports neither
     */
    public @Nullable HostCertificate preferred(int... schemes) {
        for (int scheme : schemes) {
            for (HostCertificate one : all) {
                if (one.scheme().number() == scheme) {
                    return one;
                }
            }
        }
        return null;
    }
}
