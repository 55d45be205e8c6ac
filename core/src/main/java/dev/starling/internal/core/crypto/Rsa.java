package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.security.spec.RSAPublicKeySpec;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;

/**
 * Verifies RSA signatures with keys given as a DER SubjectPublicKeyInfo. The key size is checked before any arithmetic, because a huge
 * modulus is a denial-of-service attack (CVE-2023-39533).
 */
public final class Rsa {
    /** The minimum modulus size, in bits. */
    static final int MODULUS_BITS_MIN = 2048;

    /** The maximum modulus size, in bits. */
    static final int MODULUS_BITS_MAX = 8192;

    /** Larger exponents only slow down verification. Go also rejects them. */
    private static final int EXPONENT_BITS_MAX = 31;

    private Rsa() {}

    /** Verifies a signature in PKCS #1 v1.5 with SHA-256. Returns false if the key or the signature is malformed. */
    public static boolean verify(Bytes key, byte[] message, byte[] signature) {
        return verify(key, SignatureScheme.RSA_PKCS1_SHA256, message, signature);
    }

    /** Verifies a signature. Returns false if the key or the signature is malformed, or if the scheme is not one of RSA. */
    static boolean verify(Bytes key, SignatureScheme scheme, byte[] message, byte[] signature) {
        try {
            Signature verifier = switch (scheme) {
                case RSA_PKCS1_SHA256 -> verifier("SHA256withRSA");
                case RSA_PKCS1_SHA384 -> verifier("SHA384withRSA");
                case RSA_PKCS1_SHA512 -> verifier("SHA512withRSA");
                case RSA_PSS_RSAE_SHA256 -> pssVerifier("SHA-256", 32);
                case RSA_PSS_RSAE_SHA384 -> pssVerifier("SHA-384", 48);
                case RSA_PSS_RSAE_SHA512 -> pssVerifier("SHA-512", 64);
                case ED25519, ECDSA_SECP256R1_SHA256, ECDSA_SECP384R1_SHA384 -> null;
            };
            if (verifier == null || signature.length > MODULUS_BITS_MAX / 8) {
                return false;
            }
            verifier.initVerify(
                    KeyFactory.getInstance("RSA", JdkCrypto.RSA_PROVIDER).generatePublic(spec(key)));
            verifier.update(message);
            return verifier.verify(signature);
        } catch (GeneralSecurityException | IllegalArgumentException | ArithmeticException malformed) {
            return false;
        }
    }

    private static Signature verifier(String algorithm) throws GeneralSecurityException {
        return Signature.getInstance(algorithm, JdkCrypto.RSA_PROVIDER);
    }

    private static Signature pssVerifier(String hash, int saltBytes) throws GeneralSecurityException {
        Signature verifier = verifier("RSASSA-PSS");
        verifier.setParameter(new PSSParameterSpec(
                hash, "MGF1", new MGF1ParameterSpec(hash), saltBytes, PSSParameterSpec.TRAILER_FIELD_BC));
        return verifier;
    }

    /** Returns whether {@code key} is well formed and has an accepted size. */
    static boolean accepts(Bytes key) {
        return rejectionReason(key).isEmpty();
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

    private static RSAPublicKeySpec spec(Bytes info) {
        byte[] key = KeyAlgorithm.RSA.unwrap(Der.parse(info.backingArray()));
        if (key == null) {
            throw new IllegalArgumentException("not an RSA key");
        }
        ASN1Encodable[] numbers = Der.fields(Der.parse(key), 2);
        BigInteger modulus = Der.as(ASN1Integer.class, numbers[0]).getValue();
        BigInteger exponent = Der.as(ASN1Integer.class, numbers[1]).getValue();
        if (modulus.signum() <= 0 || exponent.signum() <= 0) {
            throw new IllegalArgumentException("the modulus or the exponent is not positive");
        }
        if (modulus.bitLength() < MODULUS_BITS_MIN || modulus.bitLength() > MODULUS_BITS_MAX) {
            throw new IllegalArgumentException("a modulus of " + modulus.bitLength() + " bits");
        }
        if (exponent.bitLength() > EXPONENT_BITS_MAX) {
            throw new IllegalArgumentException("an exponent of " + exponent.bitLength() + " bits");
        }
        return new RSAPublicKeySpec(modulus, exponent);
    }
}
