package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import java.math.BigInteger;
import java.util.random.RandomGenerator;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.HMacDSAKCalculator;
import org.bouncycastle.math.ec.ECPoint;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;
import org.bouncycastle.util.BigIntegers;
import org.jspecify.annotations.Nullable;

/**
 * A NIST P-256 key pair for ECDH (SEC 1 §3.3.1) and for deterministic ECDSA with SHA-256 (RFC 6979). Instances are
 * immutable and thread-safe.
 */
public final class P256 {
    static {
        BouncyCastle.initialize();
    }

    /** The length of a public key, an uncompressed point, in bytes. */
    public static final int POINT_BYTES = 65;

    /** The length of a shared secret, in bytes. */
    public static final int SECRET_BYTES = 32;

    private static final ECDomainParameters DOMAIN = new ECDomainParameters(CustomNamedCurves.getByName("secp256r1"));

    private static final Bytes PKCS8_PREFIX =
            Bytes.fromHex("3041020100301306072a8648ce3d020106082a8648ce3d030107042730250201010420");

    private final ECPrivateKeyParameters secret;
    private final Bytes point;

    /** Creates the key pair with the secret scalar {@code d}. */
    P256(BigInteger d) {
        secret = new ECPrivateKeyParameters(d, DOMAIN);
        point = Bytes.wrap(new FixedPointCombMultiplier()
                .multiply(DOMAIN.getG(), d)
                .normalize()
                .getEncoded(false));
    }

    /**
     * Generates a new key pair.
     *
     * @param random the source of the key, which must be cryptographically strong outside simulations
     */
    public static P256 generate(RandomGenerator random) {
        return new P256(Scalars.draw(random));
    }

    /** Draws secret keys without initializing the curve. */
    static final class Scalars {
        static final BigInteger ORDER =
                new BigInteger("ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551", 16);

        private Scalars() {}

        static BigInteger draw(RandomGenerator random) {
            byte[] drawn = new byte[SECRET_BYTES];
            while (true) {
                random.nextBytes(drawn);
                BigInteger d = new BigInteger(1, drawn);
                // Rejection sampling avoids the bias of a modular reduction.
                if (d.signum() > 0 && d.compareTo(ORDER) < 0) {
                    return d;
                }
            }
        }
    }

    /** Returns the public key as an uncompressed point. */
    public Bytes point() {
        return point;
    }

    /**
     * Computes the ECDH shared secret with the public key {@code theirs}.
     *
     * @return the x-coordinate in {@link #SECRET_BYTES} bytes, or null if {@code theirs} is not an uncompressed point
     *     on the curve
     */
    public byte @Nullable [] agree(byte[] theirs) {
        if (theirs.length != POINT_BYTES || theirs[0] != 4) {
            return null;
        }
        try {
            // decodePoint rejects points that are not on the curve, and this curve has no small-order points.
            ECPoint shared = DOMAIN.getCurve()
                    .decodePoint(theirs)
                    .multiply(secret.getD())
                    .normalize();
            return shared.getAffineXCoord().getEncoded();
        } catch (IllegalArgumentException notOnTheCurve) {
            return null;
        }
    }

    /** Signs the SHA-256 hash of {@code message} and returns the signature in DER. The result is deterministic. */
    public byte[] sign(byte[] message) {
        ECDSASigner signer = new ECDSASigner(new HMacDSAKCalculator(SHA256Digest.newInstance()));
        signer.init(true, secret);
        BigInteger[] rs = signer.generateSignature(Hashes.sha256(message));
        return new DerWriter()
                .sequence(content -> content.integer(rs[0]).integer(rs[1]))
                .toArray();
    }

    /** Returns the secret key in PKCS #8 (RFC 5208, RFC 5915), for third-party TLS libraries. */
    Bytes pkcs8() {
        byte[] number = BigIntegers.asUnsignedByteArray(SECRET_BYTES, secret.getD());
        return Bytes.concat(PKCS8_PREFIX, Bytes.wrap(number));
    }

    /** Returns a description that contains only the public key. */
    @Override
    public String toString() {
        return "P256[" + point + "]";
    }
}
