package dev.starling.internal.core.crypto;

import dev.starling.internal.core.crypto.simulation.SimulationScope;
import java.util.Arrays;
import org.bouncycastle.math.ec.rfc7748.X25519Field;
import org.jspecify.annotations.Nullable;

/**
 * X25519 key agreement (RFC 7748) with raw 32-byte keys, and conversion from Ed25519 keys. All methods are thread-safe.
 */
public final class X25519 {
    /** The length of a secret key, a public key and a shared secret, in bytes. */
    public static final int KEY_BYTES = 32;

    private X25519() {}

    /**
     * Returns the public key for {@code secret}, which does not need to be clamped.
     *
     * @throws IllegalArgumentException if {@code secret} is not 32 bytes long
     */
    public static byte[] publicKey(byte[] secret) {
        requireKey("secret", secret);
        return SimulationScope.isActive() ? CurveCache.x25519PublicKey(secret) : computePublicKey(secret);
    }

    static byte[] computePublicKey(byte[] secret) {
        byte[] fromJdk = DeferredBouncyCastle.useJdkCurve() ? JdkAlgorithms.x25519PublicKey(secret) : null;
        if (fromJdk != null) {
            return fromJdk;
        }
        byte[] publicKey = new byte[KEY_BYTES];
        org.bouncycastle.math.ec.rfc7748.X25519.scalarMultBase(secret, 0, publicKey, 0);
        return publicKey;
    }

    /**
     * Computes the shared secret of {@code secret} and {@code peerPublic} and writes it to {@code out32}.
     *
     * @return false if {@code peerPublic} is not 32 bytes long or has small order, which would make the result all
     *     zeros (RFC 7748 §6.1)
     * @throws IllegalArgumentException if {@code secret} or {@code out32} is not 32 bytes long
     */
    public static boolean agree(byte[] secret, byte[] peerPublic, byte[] out32) {
        requireKey("secret", secret);
        requireKey("shared secret", out32);
        if (peerPublic.length != KEY_BYTES) {
            return false;
        }
        return SimulationScope.isActive()
                ? CurveCache.agree(secret, peerPublic, out32)
                : computeAgreement(secret, peerPublic, out32);
    }

    static boolean computeAgreement(byte[] secret, byte[] peerPublic, byte[] out32) {
        byte[] fromJdk = DeferredBouncyCastle.useJdkCurve() ? JdkAlgorithms.agree(secret, peerPublic) : null;
        if (fromJdk != null) {
            System.arraycopy(fromJdk, 0, out32, 0, KEY_BYTES);
            return true;
        }
        NativeCurves fast = NativeCurves.forOperation();
        return (fast != null && fast.tryAgree(secret, peerPublic, out32))
                || org.bouncycastle.math.ec.rfc7748.X25519.calculateAgreement(secret, 0, peerPublic, 0, out32, 0);
    }

    /**
     * Converts an Ed25519 public key to X25519 with the birational map u = (1 + y) / (1 − y) of RFC 7748 §4.1, like
     * libsodium's {@code crypto_sign_ed25519_pk_to_curve25519}.
     *
     * @return the X25519 key, or null if {@code edPublic} is not the canonical encoding of a point of prime order
     */
    public static byte @Nullable [] fromEd25519Public(byte[] edPublic) {
        if (edPublic.length != KEY_BYTES
                || !org.bouncycastle.math.ec.rfc8032.Ed25519.validatePublicKeyFull(edPublic, 0)) {
            return null;
        }
        int[] y = X25519Field.create();
        int[] numerator = X25519Field.create();
        int[] denominator = X25519Field.create();
        X25519Field.decode255(edPublic, y); // bit 255 is the sign of x, which the map does not need
        X25519Field.one(numerator);
        X25519Field.one(denominator);
        X25519Field.add(numerator, y, numerator);
        X25519Field.sub(denominator, y, denominator);
        X25519Field.carry(numerator);
        X25519Field.carry(denominator);
        X25519Field.invVar(denominator, denominator);
        X25519Field.mul(numerator, denominator, numerator);
        X25519Field.normalize(numerator);
        byte[] u = new byte[KEY_BYTES];
        X25519Field.encode(numerator, u);
        return u;
    }

    /**
     * Converts an Ed25519 seed to an X25519 secret key, like libsodium's {@code crypto_sign_ed25519_sk_to_curve25519}.
     * The result is the clamped first half of the seed's SHA-512 hash.
     *
     * @throws IllegalArgumentException if {@code seed} is not 32 bytes long
     */
    public static byte[] fromEd25519Seed(byte[] seed) {
        requireKey("Ed25519 seed", seed);
        byte[] secret = Arrays.copyOf(Hashes.sha512(seed), KEY_BYTES);
        org.bouncycastle.math.ec.rfc7748.X25519.clampPrivateKey(secret);
        return secret;
    }

    static void requireKey(String name, byte[] key) {
        if (key.length != KEY_BYTES) {
            throw new IllegalArgumentException("the " + name + " must have " + KEY_BYTES + " bytes, not " + key.length);
        }
    }
}
