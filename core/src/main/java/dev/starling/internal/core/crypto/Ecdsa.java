package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.DerReader;
import java.math.BigInteger;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.jspecify.annotations.Nullable;

/** Verifies ECDSA signatures over SHA-256, in DER, on the curves that libp2p uses. */
public final class Ecdsa {
    static {
        BouncyCastle.initialize();
    }

    /** NIST P-256. Keys are a DER SubjectPublicKeyInfo with an uncompressed point. */
    public static final Ecdsa P256 =
            new Ecdsa("secp256r1", "3059301306072a8648ce3d020106082a8648ce3d030107034200", 65, 4, 4);

    /** NIST P-384, with the same key format as P-256. */
    public static final Ecdsa P384 = new Ecdsa("secp384r1", "3076301006072a8648ce3d020106052b81040022036200", 97, 4, 4);

    /** NIST P-521, with the same key format as P-256. */
    public static final Ecdsa P521 =
            new Ecdsa("secp521r1", "30819b301006072a8648ce3d020106052b8104002303818600", 133, 4, 4);

    /** The Bitcoin curve. Keys are compressed points. */
    public static final Ecdsa SECP256K1 = new Ecdsa("secp256k1", "", 33, 2, 3);

    /** The size of a SEQUENCE of two INTEGERs of at most 66 bytes each. */
    private static final int SIGNATURE_BYTES_MAX = 139;

    private final Bytes keyPrefix;
    private final int pointBytes;
    /** The range of valid values for the first byte of an encoded point. */
    private final int formMin;

    private final int formMax;
    private final ECDomainParameters domain;

    private Ecdsa(String curve, String keyPrefixHex, int pointBytes, int formMin, int formMax) {
        keyPrefix = Bytes.fromHex(keyPrefixHex);
        this.pointBytes = pointBytes;
        this.formMin = formMin;
        this.formMax = formMax;
        domain = new ECDomainParameters(CustomNamedCurves.getByName(curve));
    }

    /** Verifies a signature of {@code message}. Returns false if the key or the signature is malformed. */
    public boolean verify(Bytes key, byte[] message, byte[] signature) {
        ECPublicKeyParameters decoded = decode(key);
        return decoded != null && verify(decoded, message, signature);
    }

    /**
     * Decodes a key, or returns null if it is invalid. The result caches multiples of its point, so verifying a second
     * signature with it takes half the time.
     */
    @Nullable
    ECPublicKeyParameters decode(Bytes key) {
        int prefix = keyPrefix.length();
        if (key.length() != prefix + pointBytes || !key.slice(0, prefix).equals(keyPrefix)) {
            return null;
        }
        try {
            // decodePoint rejects points that are not on the curve, and these curves have no small-order points.
            byte[] point = key.slice(prefix, key.length()).toArray();
            if (point[0] < formMin || point[0] > formMax) {
                // Reject the hybrid forms of X9.62, which would be a second encoding of the same key.
                return null;
            }
            return new ECPublicKeyParameters(domain.getCurve().decodePoint(point), domain);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    /** Verifies a signature of {@code message}. Returns false if the signature is malformed. */
    static boolean verify(ECPublicKeyParameters key, byte[] message, byte[] signature) {
        if (signature.length > SIGNATURE_BYTES_MAX) {
            return false;
        }
        try {
            ECDSASigner signer = new ECDSASigner();
            signer.init(false, key);
            DerReader whole = DerReader.of(signature);
            DerReader pair = whole.enter(DerReader.SEQUENCE);
            whole.finish();
            BigInteger r = pair.unsignedInteger();
            BigInteger s = pair.unsignedInteger();
            pair.finish();
            // The signer also rejects r and s outside 1 to n - 1.
            return signer.verifySignature(Hashes.sha256(message), r, s);
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }
}
