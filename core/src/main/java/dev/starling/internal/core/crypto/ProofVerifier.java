package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import dev.starling.identity.PublicKey;

/**
 * Verifies the signatures and certificates that remote hosts present in a handshake. A host presents the same ones each
 * time it reconnects, so a driver may supply an implementation that caches successful results. The cache must not
 * change any result.
 *
 * <p>Handshakes call a verifier on their connection's event loop. An implementation that several connections share must
 * be thread-safe and must not block.
 */
public interface ProofVerifier {
    /** A verifier without a cache. It is thread-safe. */
    ProofVerifier EACH_TIME = new ProofVerifier() {
        @Override
        public boolean signature(PublicKey key, Bytes message, Bytes signature) {
            return key.verify(message.backingArray(), signature.backingArray());
        }

        @Override
        public RemoteCertificate certificate(Bytes der, long epochMs) throws CertificateRefused {
            return RemoteCertificate.verify(der, epochMs);
        }
    };

    /** Verifies a signature like {@link PublicKey#verify}. */
    boolean signature(PublicKey key, Bytes message, Bytes signature);

    /**
     * Verifies a certificate like {@link RemoteCertificate#verify(Bytes, long)}.
     *
     * @throws CertificateRefused if any check fails
     */
    RemoteCertificate certificate(Bytes der, long epochMs) throws CertificateRefused;
}
