package dev.starling.internal.core.crypto;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.EdECPoint;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.EdECPublicKeySpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPrivateKeySpec;
import java.security.spec.XECPublicKeySpec;
import java.util.Arrays;
import java.util.Set;
import javax.crypto.KeyAgreement;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Calls the JDK's Ed25519, X25519 and HMAC with raw keys. Each method returns either BouncyCastle's result, or null or false if the JDK
 * lacks the algorithm or rejects the input. BouncyCastle must then decide. All methods are thread-safe.
 */
public final class JdkAlgorithms {
    /** The provider is named, because one that the application has registered might accept other signatures. */
    static final String CURVES = "SunEC";

    private static final int KEY_BYTES = 32;
    private static final int COORDINATE_BITS = 255;
    private static final BigInteger PRIME =
            BigInteger.ONE.shiftLeft(COORDINATE_BITS).subtract(BigInteger.valueOf(19));
    private static final BigInteger X25519_BASE = BigInteger.valueOf(9);
    private static final BigInteger ORDER_8_Y =
            new BigInteger("7a03ac9277fdc74ec6cc392cfa53202a0f67100d760b3cba4fd84d3d706a17c7", 16);

    /** The y-coordinates of the eight points of small order. The JDK accepts them as keys, for which anyone can forge signatures. */
    private static final Set<BigInteger> SMALL_ORDER_Y = Set.of(
            BigInteger.ZERO, BigInteger.ONE, PRIME.subtract(BigInteger.ONE), ORDER_8_Y, PRIME.subtract(ORDER_8_Y));

    private JdkAlgorithms() {}

    /** Supplies a seed to the key pair generator, which is the JDK's only way to derive a public key. */
    private static final class FixedSeed extends SecureRandom {
        private static final long serialVersionUID = 1;

        private final byte[] seed;

        FixedSeed(byte[] seed) {
            super(null, null);
            this.seed = seed;
        }

        @Override
        public void nextBytes(byte[] bytes) {
            System.arraycopy(seed, 0, bytes, 0, Math.min(seed.length, bytes.length));
        }
    }

    public static byte @Nullable [] ed25519PublicKey(byte[] seed) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519", CURVES);
            generator.initialize(NamedParameterSpec.ED25519, new FixedSeed(seed));
            KeyPair pair = generator.generateKeyPair();
            byte[] usedSeed = ((EdECPrivateKey) pair.getPrivate()).getBytes().orElseThrow();
            byte[] spki = pair.getPublic().getEncoded();
            return MessageDigest.isEqual(usedSeed, seed)
                    ? Arrays.copyOfRange(spki, spki.length - KEY_BYTES, spki.length)
                    : null;
        } catch (GeneralSecurityException refused) {
            return null;
        }
    }

    public static byte @Nullable [] sign(byte[] seed, byte[] message) {
        try {
            Signature signer = Signature.getInstance("Ed25519", CURVES);
            signer.initSign(KeyFactory.getInstance("Ed25519", CURVES)
                    .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, seed)));
            signer.update(message);
            return signer.sign();
        } catch (GeneralSecurityException refused) {
            return null;
        }
    }

    /** Verifies a signature of 64 bytes with a key of 32. */
    public static boolean verify(byte[] publicKey, byte[] message, byte[] signature) {
        BigInteger y = coordinate(publicKey);
        if (!isOrdinary(y) || !isOrdinary(coordinate(signature))) {
            return false;
        }
        try {
            EdECPoint point = new EdECPoint(publicKey[KEY_BYTES - 1] < 0, y);
            Signature verifier = Signature.getInstance("Ed25519", CURVES);
            verifier.initVerify(KeyFactory.getInstance("Ed25519", CURVES)
                    .generatePublic(new EdECPublicKeySpec(NamedParameterSpec.ED25519, point)));
            verifier.update(message);
            return verifier.verify(signature);
        } catch (GeneralSecurityException | RuntimeException refused) {
            return false;
        }
    }

    private static boolean isOrdinary(BigInteger y) {
        return y.compareTo(PRIME) < 0 && !SMALL_ORDER_Y.contains(y);
    }

    public static byte @Nullable [] x25519PublicKey(byte[] secret) {
        return multiply(secret, X25519_BASE);
    }

    /** Returns the shared secret for a public key of 32 bytes. The JDK rejects a key of small order. */
    public static byte @Nullable [] agree(byte[] secret, byte[] peerPublic) {
        return multiply(secret, coordinate(peerPublic));
    }

    private static byte @Nullable [] multiply(byte[] secret, BigInteger u) {
        try {
            KeyFactory keys = KeyFactory.getInstance("X25519", CURVES);
            KeyAgreement agreement = KeyAgreement.getInstance("X25519", CURVES);
            agreement.init(keys.generatePrivate(new XECPrivateKeySpec(NamedParameterSpec.X25519, secret)));
            agreement.doPhase(keys.generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, u)), true);
            return agreement.generateSecret();
        } catch (GeneralSecurityException | RuntimeException refused) {
            return null;
        }
    }

    /** Reads the little-endian coordinate at the start of a public value. */
    private static BigInteger coordinate(byte[] encoded) {
        byte[] bigEndian = new byte[KEY_BYTES];
        for (int i = 0; i < KEY_BYTES; i++) {
            bigEndian[i] = encoded[KEY_BYTES - 1 - i];
        }
        return new BigInteger(1, bigEndian).clearBit(COORDINATE_BITS);
    }

    public static byte @Nullable [] hmacSha256(byte[] key, byte[]... parts) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256", "SunJCE");
            // The JDK refuses an empty key. HMAC pads its key with zeros (RFC 2104 §2).
            mac.init(new SecretKeySpec(key.length == 0 ? new byte[1] : key, "HmacSHA256"));
            for (byte[] part : parts) {
                mac.update(part);
            }
            return mac.doFinal();
        } catch (GeneralSecurityException refused) {
            return null;
        }
    }
}
