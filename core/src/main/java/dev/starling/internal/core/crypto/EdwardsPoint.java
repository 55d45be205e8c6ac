package dev.starling.internal.core.crypto;

import java.math.BigInteger;
import java.util.HexFormat;
import org.bouncycastle.math.ec.rfc7748.X25519Field;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.jspecify.annotations.Nullable;

/**
 * A point on the Ed25519 curve (RFC 8032 §5.1) in extended coordinates: x = X/Z, y = Y/Z, xy = T/Z. It serves protocols
 * that need point arithmetic. The addition formula is complete, so it also doubles and has no special cases. Scalar
 * multiplication performs the same steps for every scalar.
 */
final class EdwardsPoint {
    static final int BYTES = 32;
    /** The order of the subgroup that the base point generates. */
    static final BigInteger ORDER =
            BigInteger.TWO.pow(252).add(new BigInteger("27742317777372353535851937790883648493"));

    private static final int BITS = 253;
    private static final byte[] BASE =
            HexFormat.of().parseHex("5866666666666666666666666666666666666666666666666666666666666666");
    /** The curve's constant d, little endian. */
    private static final byte[] D =
            HexFormat.of().parseHex("a3785913ca4deb75abd841414d0a700098e879777940c78c73fe6f2bee6c0352");

    private final int[] x = X25519Field.create();
    private final int[] y = X25519Field.create();
    private final int[] z = X25519Field.create();
    private final int[] t = X25519Field.create();

    private EdwardsPoint() {}

    private static EdwardsPoint neutral() {
        EdwardsPoint point = new EdwardsPoint();
        X25519Field.one(point.y);
        X25519Field.one(point.z);
        return point;
    }

    static EdwardsPoint base() {
        return decodeTrusted(BASE);
    }

    /**
     * Decodes a point. Returns null for a non-canonical encoding, a point outside the prime-order subgroup, or the
     * identity.
     */
    static @Nullable EdwardsPoint decode(byte[] encoded) {
        return encoded.length == BYTES && Ed25519.validatePublicKeyFull(encoded, 0) ? decodeTrusted(encoded) : null;
    }

    /** Decodes a constant from a specification without validating it, which would cost as much as a multiplication. */
    static EdwardsPoint decodeTrusted(byte[] encoded) {
        EdwardsPoint point = neutral();
        X25519Field.decode255(encoded, point.y);
        // x² = (y² − 1) / (d·y² + 1)
        int[] numerator = X25519Field.create();
        int[] denominator = X25519Field.create();
        X25519Field.sqr(point.y, numerator);
        X25519Field.mul(numerator, d(), denominator);
        X25519Field.subOne(numerator);
        X25519Field.addOne(denominator);
        X25519Field.carry(numerator);
        X25519Field.carry(denominator);
        X25519Field.sqrtRatioVar(numerator, denominator, point.x);
        X25519Field.normalize(point.x);
        if ((point.x[0] & 1) != (encoded[BYTES - 1] & 0x80) >>> 7) {
            X25519Field.negate(point.x, point.x);
            X25519Field.carry(point.x);
        }
        X25519Field.mul(point.x, point.y, point.t);
        return point;
    }

    private static int[] d() {
        int[] d = X25519Field.create();
        X25519Field.decode255(D, d);
        return d;
    }

    byte[] encode() {
        int[] inverse = X25519Field.create();
        int[] affineX = X25519Field.create();
        int[] affineY = X25519Field.create();
        X25519Field.inv(z, inverse);
        X25519Field.mul(x, inverse, affineX);
        X25519Field.mul(y, inverse, affineY);
        X25519Field.normalize(affineX);
        X25519Field.normalize(affineY);
        byte[] encoded = new byte[BYTES];
        X25519Field.encode(affineY, encoded);
        encoded[BYTES - 1] |= (byte) ((affineX[0] & 1) << 7);
        return encoded;
    }

    EdwardsPoint negated() {
        EdwardsPoint point = new EdwardsPoint();
        X25519Field.negate(x, point.x);
        X25519Field.carry(point.x);
        X25519Field.copy(y, 0, point.y, 0);
        X25519Field.copy(z, 0, point.z, 0);
        X25519Field.negate(t, point.t);
        X25519Field.carry(point.t);
        return point;
    }

    EdwardsPoint plus(EdwardsPoint other) {
        int[] a = product(difference(y, x), difference(other.y, other.x));
        int[] b = product(sum(y, x), sum(other.y, other.x));
        int[] c = product(product(t, other.t), d());
        c = sum(c, c);
        int[] e = product(z, other.z);
        e = sum(e, e);
        int[] f = difference(b, a);
        int[] g = difference(e, c);
        int[] h = sum(e, c);
        int[] i = sum(b, a);
        EdwardsPoint point = new EdwardsPoint();
        X25519Field.mul(f, g, point.x);
        X25519Field.mul(h, i, point.y);
        X25519Field.mul(g, h, point.z);
        X25519Field.mul(f, i, point.t);
        return point;
    }

    private static int[] product(int[] a, int[] b) {
        int[] out = X25519Field.create();
        X25519Field.mul(a, b, out);
        return out;
    }

    private static int[] sum(int[] a, int[] b) {
        int[] out = X25519Field.create();
        X25519Field.add(a, b, out);
        X25519Field.carry(out);
        return out;
    }

    private static int[] difference(int[] a, int[] b) {
        int[] out = X25519Field.create();
        X25519Field.sub(a, b, out);
        X25519Field.carry(out);
        return out;
    }

    /** Multiplies this point by {@code factor}, which is between 0 and {@link #ORDER}. */
    EdwardsPoint times(BigInteger factor) {
        EdwardsPoint result = neutral();
        for (int bit = BITS - 1; bit >= 0; bit--) {
            result = result.plus(result);
            EdwardsPoint more = result.plus(this);
            int set = factor.testBit(bit) ? -1 : 0;
            X25519Field.cmov(set, more.x, 0, result.x, 0);
            X25519Field.cmov(set, more.y, 0, result.y, 0);
            X25519Field.cmov(set, more.z, 0, result.z, 0);
            X25519Field.cmov(set, more.t, 0, result.t, 0);
        }
        return result;
    }
}
