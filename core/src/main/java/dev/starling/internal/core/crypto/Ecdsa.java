package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.signers.DSADigestSigner;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.jspecify.annotations.Nullable;

/** Verifies ECDSA signatures in DER, on the curves that libp2p uses. */
public final class Ecdsa {
    static {
        BouncyCastle.initialize();
    }

    /** NIST P-256. Keys are a DER SubjectPublicKeyInfo with an uncompressed point. */
    public static final Ecdsa P256 = new Ecdsa("secp256r1", KeyAlgorithm.P256);

    /** NIST P-384, with the same key format as P-256. */
    public static final Ecdsa P384 = new Ecdsa("secp384r1", KeyAlgorithm.P384);

    /** NIST P-521, with the same key format as P-256. */
    public static final Ecdsa P521 = new Ecdsa("secp521r1", KeyAlgorithm.P521);

    /** The Bitcoin curve. Keys are bare compressed points. */
    public static final Ecdsa SECP256K1 = new Ecdsa("secp256k1", null);

    /** The size of a SEQUENCE of two INTEGERs of at most 66 bytes each. */
    private static final int SIGNATURE_BYTES_MAX = 139;

    private final ECDomainParameters domain;
    private final @Nullable KeyAlgorithm algorithm;

    private Ecdsa(String curve, @Nullable KeyAlgorithm algorithm) {
        domain = new ECDomainParameters(CustomNamedCurves.getByName(curve));
        this.algorithm = algorithm;
    }

    /** Verifies a signature of the SHA-256 hash of {@code message}. Returns false if the key or the signature is malformed. */
    public boolean verify(Bytes key, byte[] message, byte[] signature) {
        ECPublicKeyParameters decoded = decode(key);
        return decoded != null && verify(decoded, "SHA-256", message, signature);
    }

    /**
     * Decodes a key, or returns null if it is invalid. The result caches multiples of its point, so verifying a second
     * signature with it takes half the time.
     */
    @Nullable
    ECPublicKeyParameters decode(Bytes key) {
        try {
            byte[] point = algorithm == null ? key.toArray() : algorithm.unwrap(Der.parse(key.backingArray()));
            // Any other form of a point would be a second encoding of the same key (SEC 1 §2.3.3).
            if (point == null
                    || point.length == 0
                    || !(algorithm == null ? point[0] == 2 || point[0] == 3 : point[0] == 4)) {
                return null;
            }
            // decodePoint rejects points that are not on the curve, and these curves have no small-order points.
            return new ECPublicKeyParameters(domain.getCurve().decodePoint(point), domain);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    /** Verifies a signature of {@code message}. Returns false unless the signature is in strict DER. */
    static boolean verify(ECPublicKeyParameters key, String hash, byte[] message, byte[] signature) {
        DSADigestSigner verifier = new DSADigestSigner(new ECDSASigner(), new JdkDigest(JdkCrypto.digest(hash)));
        verifier.init(false, key);
        verifier.update(message, 0, message.length);
        return signature.length <= SIGNATURE_BYTES_MAX && verifier.verifySignature(signature);
    }
}
