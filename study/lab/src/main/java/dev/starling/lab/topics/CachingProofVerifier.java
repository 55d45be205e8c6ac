package dev.starling.lab.topics;

import dev.starling.core.Bytes;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.crypto.CertificateRefused;
import dev.starling.internal.core.crypto.ProofVerifier;
import dev.starling.internal.core.crypto.RemoteCertificate;
import dev.starling.internal.core.util.BoundedMap;
import java.util.Map;

/**
 * A verifier that caches the most recent valid signatures. Every simulated host verifies each message, and the result
 * is the same for all of them.
 */
final class CachingProofVerifier implements ProofVerifier {
    private static final int CACHE_SIZE = 64;

    private record Signed(PublicKey key, Bytes message, Bytes signature) {}

    private final Map<Signed, Boolean> good = BoundedMap.fifo(CACHE_SIZE);

    @Override
    public boolean signature(PublicKey key, Bytes message, Bytes signature) {
        Signed signed = new Signed(key, message, signature);
        if (good.containsKey(signed)) {
            return true;
        }
        boolean holds = EACH_TIME.signature(key, message, signature);
        if (holds) {
            good.put(signed, true);
        }
        return holds;
    }

    @Override
    public RemoteCertificate certificate(Bytes der, long epochMs) throws CertificateRefused {
        return EACH_TIME.certificate(der, epochMs);
    }
}
