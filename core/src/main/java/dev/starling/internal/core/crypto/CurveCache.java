package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.simulation.ResultCache;
import dev.starling.internal.core.crypto.simulation.SimulationScope;
import java.util.Arrays;

/**
 * The Ed25519 and X25519 functions with cached results, for threads in a {@link SimulationScope}. An entry is found by the
 * SHA-256 hash of its arguments, of which only the last may vary in length. The full caches take about 6 MB.
 */
final class CurveCache {
    private static final ResultCache<byte[]> ED25519_KEYS = new ResultCache<>(1 << 10);
    private static final ResultCache<byte[]> X25519_KEYS = new ResultCache<>(1 << 12);
    private static final ResultCache<byte[]> SIGNATURES = new ResultCache<>(1 << 12);
    private static final ResultCache<Boolean> VERIFICATIONS = new ResultCache<>(1 << 12);
    private static final ResultCache<byte[]> AGREEMENTS = new ResultCache<>(1 << 15);

    private CurveCache() {}

    static byte[] ed25519PublicKey(byte[] seed) {
        return ED25519_KEYS.get(key(seed), () -> Ed25519.computePublicKey(seed)).clone();
    }

    static byte[] x25519PublicKey(byte[] secret) {
        return X25519_KEYS
                .get(key(secret), () -> X25519.computePublicKey(secret))
                .clone();
    }

    /** Signs a message, and records that the signature is valid for exactly this key and message. */
    static byte[] sign(byte[] seed, byte[] publicKey, byte[] message) {
        byte[] signature = SIGNATURES.get(key(seed, message), () -> Ed25519.computeSignature(seed, publicKey, message));
        VERIFICATIONS.get(key(publicKey, signature, message), () -> true);
        return signature.clone();
    }

    static boolean verify(byte[] publicKey, byte[] message, byte[] signature) {
        return VERIFICATIONS.get(
                key(publicKey, signature, message), () -> Ed25519.checkSignature(publicKey, message, signature));
    }

    /** Stores a shared secret under the unordered pair of public keys, so that both sides find it. */
    static boolean agree(byte[] secret, byte[] peerPublic, byte[] out32) {
        byte[] ownPublic = x25519PublicKey(secret);
        Bytes pair =
                Arrays.compare(ownPublic, peerPublic) < 0 ? key(ownPublic, peerPublic) : key(peerPublic, ownPublic);
        byte[] shared = AGREEMENTS.get(pair, () -> {
            byte[] computed = new byte[X25519.KEY_BYTES];
            X25519.computeAgreement(secret, peerPublic, computed);
            return computed;
        });
        System.arraycopy(shared, 0, out32, 0, shared.length);
        return !org.bouncycastle.util.Arrays.areAllZeroes(shared, 0, shared.length);
    }

    private static Bytes key(byte[]... arguments) {
        return Bytes.wrap(Hashes.sha256(arguments));
    }
}
