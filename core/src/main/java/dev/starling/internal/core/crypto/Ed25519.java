package dev.starling.internal.core.crypto;

import dev.starling.internal.core.crypto.simulation.SimulationScope;

/** Ed25519 signatures (RFC 8032) with raw 32-byte seeds and public keys. All methods are thread-safe. */
public final class Ed25519 {
    private Ed25519() {}

    /** Returns the 32-byte public key for a 32-byte seed. */
    public static byte[] publicKey(byte[] seed) {
        return SimulationScope.isActive() ? CurveCache.ed25519PublicKey(seed) : computePublicKey(seed);
    }

    static byte[] computePublicKey(byte[] seed) {
        byte[] fromJdk = DeferredBouncyCastle.useJdkCurve() ? JdkAlgorithms.ed25519PublicKey(seed) : null;
        if (fromJdk != null) {
            return fromJdk;
        }
        BouncyCastle.initialize();
        byte[] publicKey = new byte[32];
        org.bouncycastle.math.ec.rfc8032.Ed25519.generatePublicKey(seed, 0, publicKey, 0);
        return publicKey;
    }

    /** Signs {@code message} with the key derived from {@code seed}, and returns the 64-byte signature. */
    public static byte[] sign(byte[] seed, byte[] message) {
        BouncyCastle.initialize();
        byte[] signature = new byte[64];
        org.bouncycastle.math.ec.rfc8032.Ed25519.sign(seed, 0, message, 0, message.length, signature, 0);
        return signature;
    }

    /**
     * Signs in half the time by using a known public key. {@code publicKey} must belong to the seed, because two
     * signatures with different public keys reveal the secret key.
     */
    public static byte[] sign(byte[] seed, byte[] publicKey, byte[] message) {
        return SimulationScope.isActive()
                ? CurveCache.sign(seed, publicKey, message)
                : computeSignature(seed, publicKey, message);
    }

    static byte[] computeSignature(byte[] seed, byte[] publicKey, byte[] message) {
        byte[] fromJdk = DeferredBouncyCastle.useJdkCurve() ? JdkAlgorithms.sign(seed, message) : null;
        if (fromJdk != null) {
            return fromJdk;
        }
        BouncyCastle.initialize();
        NativeCurves fast = NativeCurves.forOperation();
        byte[] fromProvider = fast == null ? null : fast.trySign(seed, message);
        if (fromProvider != null) {
            return fromProvider;
        }
        byte[] signature = new byte[64];
        org.bouncycastle.math.ec.rfc8032.Ed25519.sign(seed, 0, publicKey, 0, message, 0, message.length, signature, 0);
        return signature;
    }

    /**
     * Returns whether {@code signature} is a valid signature of {@code message} by {@code publicKey}. Returns false for
     * wrong lengths, and never throws.
     */
    public static boolean verify(byte[] publicKey, byte[] message, byte[] signature) {
        if (publicKey.length != 32 || signature.length != 64) {
            return false;
        }
        return SimulationScope.isActive()
                ? CurveCache.verify(publicKey, message, signature)
                : checkSignature(publicKey, message, signature);
    }

    static boolean checkSignature(byte[] publicKey, byte[] message, byte[] signature) {
        if (DeferredBouncyCastle.useJdkCurve() && JdkAlgorithms.verify(publicKey, message, signature)) {
            return true;
        }
        BouncyCastle.initialize();
        NativeCurves fast = NativeCurves.forOperation();
        return (fast != null && fast.tryVerify(publicKey, message, signature))
                || org.bouncycastle.math.ec.rfc8032.Ed25519.verify(
                        signature, 0, publicKey, 0, message, 0, message.length);
    }
}
