package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.DerReader;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.RSAPublicKeySpec;

/**
 * Verifies RSA signatures (PKCS #1 v1.5, SHA-256) with keys given as a DER SubjectPublicKeyInfo. The key size is
 * checked from the DER lengths before any arithmetic, because a huge modulus is a denial-of-service attack
 * (CVE-2023-39533).
 */
public final class Rsa {
    /** The minimum modulus size, in bits. */
    static final int MODULUS_BITS_MIN = 2048;

    /** The maximum modulus size, in bits. */
    static final int MODULUS_BITS_MAX = 8192;

    /** The largest accepted key has about 1,100 bytes. */
    private static final int LENGTH_BYTES_MAX = 2;

    /** SEQUENCE {OID rsaEncryption, NULL}. */
    private static final Bytes ALGORITHM = Bytes.fromHex("300d06092a864886f70d0101010500");
    /** Exponents above 31 bits only slow down verification. Go also rejects them. */
    private static final int EXPONENT_BYTES_MAX = 4;

    private Rsa() {}

    /** Verifies a signature of {@code message}. Returns false if the key or the signature is malformed. */
    public static boolean verify(Bytes key, byte[] message, byte[] signature) {
        if (signature.length > MODULUS_BITS_MAX / 8) {
            return false;
        }
        try {
            RSAPublicKeySpec spec = spec(key);
            java.security.PublicKey canonical =
                    KeyFactory.getInstance("RSA", JdkCrypto.RSA_PROVIDER).generatePublic(spec);
            if (!Bytes.wrap(canonical.getEncoded()).equals(key)) {
                // Reject non-minimal integers, which are invalid DER and would be a second encoding of the same key.
                return false;
            }
            Signature verifier = Signature.getInstance("SHA256withRSA", JdkCrypto.RSA_PROVIDER);
            verifier.initVerify(canonical);
            verifier.update(message);
            return verifier.verify(signature);
        } catch (GeneralSecurityException | IllegalArgumentException | ArithmeticException malformed) {
            return false;
        }
    }

    /** Returns whether {@code key} is well formed and has an accepted size. */
    static boolean accepts(Bytes key) {
        try {
            spec(key);
            return true;
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    /** Returns the reason why {@code key} is rejected, or an empty string if it is accepted. */
    public static String rejectionReason(Bytes key) {
        try {
            spec(key);
            return "";
        } catch (IllegalArgumentException refused) {
            return refused.getMessage() + "; " + MODULUS_BITS_MIN + " to " + MODULUS_BITS_MAX + " bits are accepted";
        }
    }

    private static RSAPublicKeySpec spec(Bytes key) {
        DerReader info = onlySequence(key.backingArray());
        if (!Bytes.wrap(info.element(DerReader.SEQUENCE)).equals(ALGORITHM)) {
            throw new IllegalArgumentException("not an RSA key");
        }
        DerReader numbers = onlySequence(info.bits());
        info.finish();
        byte[] modulus = numbers.content(DerReader.INTEGER);
        requireModulus(modulus);
        byte[] exponentBytes = numbers.content(DerReader.INTEGER);
        numbers.finish();
        if (exponentBytes.length == 0 || exponentBytes.length > EXPONENT_BYTES_MAX) {
            throw new IllegalArgumentException("an exponent of " + exponentBytes.length + " bytes");
        }
        BigInteger exponent = new BigInteger(exponentBytes);
        if (exponent.signum() <= 0) {
            throw new IllegalArgumentException("the exponent is not positive");
        }
        return new RSAPublicKeySpec(new BigInteger(modulus), exponent);
    }

    /** Checks the size of the modulus from the position of its highest bit. */
    private static void requireModulus(byte[] modulus) {
        if (modulus.length == 0) {
            throw new IllegalArgumentException("the modulus is empty");
        }
        boolean sign = modulus.length > 1 && modulus[0] == 0;
        int high = sign ? modulus[1] & 0xff : modulus[0];
        int bits = (modulus.length - (sign ? 2 : 1)) * 8 + Integer.SIZE - Integer.numberOfLeadingZeros(high);
        if (high <= 0 || bits < MODULUS_BITS_MIN || bits > MODULUS_BITS_MAX) {
            throw new IllegalArgumentException("a modulus of " + bits + " bits");
        }
    }

    /** Enters a SEQUENCE that must fill the whole array. */
    private static DerReader onlySequence(byte[] der) {
        DerReader whole = DerReader.withPaddedLengths(der, LENGTH_BYTES_MAX);
        DerReader content = whole.enter(DerReader.SEQUENCE);
        whole.finish();
        return content;
    }
}
