package dev.starling.internal.host;

import dev.starling.core.Bytes;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.crypto.CertificateRefused;
import dev.starling.internal.core.crypto.ProofVerifier;
import dev.starling.internal.core.crypto.RemoteCertificate;

/**
 * A verifier that caches the last few hundred valid signatures and certificates, because verifying them is up to a
 * third of the cost of a handshake. A certificate's validity period is checked each time. This class is thread-safe.
 */
public final class CachingProofVerifier implements ProofVerifier {
    private static final int PROOFS_MAX = 256;
    /** Longer proofs, which come from RSA keys, are verified each time. */
    private static final int BYTES_MAX = 1024;

    private record Proof(PublicKey key, Bytes message, Bytes signature) {
        int length() {
            return key.data().length() + message.length() + signature.length();
        }

        /** Returns a copy that does not retain the message buffer in which the proof arrived. */
        Proof copy() {
            return new Proof(key, Bytes.wrap(message.toArray()), Bytes.wrap(signature.toArray()));
        }
    }

    private final LruCache<Proof, Boolean> signatures = new LruCache<>(PROOFS_MAX);
    private final LruCache<Bytes, RemoteCertificate> certificates = new LruCache<>(PROOFS_MAX);

    @Override
    public boolean signature(PublicKey key, Bytes message, Bytes signature) {
        Proof proof = new Proof(key, message, signature);
        if (signatures.get(proof) != null) {
            return true;
        }
        boolean good = EACH_TIME.signature(key, message, signature);
        if (good && proof.length() <= BYTES_MAX) {
            signatures.put(proof.copy(), true);
        }
        return good;
    }

    @Override
    public RemoteCertificate certificate(Bytes der, long epochMs) throws CertificateRefused {
        RemoteCertificate known = certificates.get(der);
        if (known != null) {
            known.requireValid(epochMs);
            return known;
        }
        RemoteCertificate fresh = EACH_TIME.certificate(der, epochMs);
        if (der.length() <= BYTES_MAX) {
            certificates.put(der, fresh);
        }
        return fresh;
    }
}
