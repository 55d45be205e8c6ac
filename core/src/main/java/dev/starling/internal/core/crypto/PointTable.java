package dev.starling.internal.core.crypto;

import org.bouncycastle.math.ec.rfc7748.X25519Field;

/**
 * The multiples of one point on the Ed25519 curve, with which a multiplication needs 51 additions and no doubling. Its time depends on the
 * scalar, so it serves only public values. A table takes 98 kB, and is immutable and thread-safe.
 */
final class PointTable {
    private static final int DIGIT_BITS = 5;
    /** The digits are signed, so each position needs only the positive half of its multiples. */
    private static final int MULTIPLES = 1 << (DIGIT_BITS - 1);
    /** A scalar has at most 253 bits, so the last digit causes no carry. */
    private static final int POSITIONS = 51;

    private static final int LIMBS = X25519Field.SIZE;
    private static final int ENTRY = 3 * LIMBS;

    /** For each multiple in affine coordinates: (y + x) / 2, (y − x) / 2 and d·x·y. */
    private final int[] entries = new int[POSITIONS * MULTIPLES * ENTRY];

    PointTable(EdwardsPoint point) {
        EdwardsPoint[] multiples = new EdwardsPoint[POSITIONS * MULTIPLES];
        EdwardsPoint unit = point;
        for (int first = 0; first < multiples.length; first += MULTIPLES) {
            EdwardsPoint last = unit;
            multiples[first] = unit;
            for (int i = 1; i < MULTIPLES; i++) {
                last = last.plus(unit);
                multiples[first + i] = last;
            }
            unit = last.plus(last);
        }
        // Montgomery's trick inverts all denominators with one inversion. The factor 2 halves the coordinates.
        int[][] products = new int[multiples.length + 1][LIMBS];
        products[0][0] = 1;
        for (int i = 0; i < multiples.length; i++) {
            X25519Field.mul(products[i], multiples[i].z, products[i + 1]);
        }
        int[] inverse = X25519Field.create();
        X25519Field.mul(products[multiples.length], 2, inverse);
        X25519Field.invVar(inverse, inverse);
        int[] fourD = EdwardsPoint.d();
        X25519Field.mul(fourD, 4, fourD);
        for (int i = multiples.length - 1; i >= 0; i--) {
            X25519Field.mul(inverse, products[i], products[i]);
            X25519Field.mul(inverse, multiples[i].z, inverse);
            store(i, multiples[i], products[i], fourD);
        }
    }

    private void store(int index, EdwardsPoint point, int[] inverseOfTwoZ, int[] fourD) {
        int[] halfX = X25519Field.create();
        int[] halfY = X25519Field.create();
        int[][] entry = new int[3][LIMBS];
        X25519Field.mul(point.x, inverseOfTwoZ, halfX);
        X25519Field.mul(point.y, inverseOfTwoZ, halfY);
        X25519Field.apm(halfY, halfX, entry[0], entry[1]);
        X25519Field.mul(halfX, halfY, entry[2]);
        X25519Field.mul(entry[2], fourD, entry[2]);
        for (int part = 0; part < entry.length; part++) {
            X25519Field.carry(entry[part]);
            System.arraycopy(entry[part], 0, entries, index * ENTRY + part * LIMBS, LIMBS);
        }
    }

    /**
     * Adds a multiple of this table's point to {@code sum}, which it modifies.
     *
     * @param scalar 32 bytes in little-endian order, below {@link EdwardsPoint#ORDER}
     */
    void addMultiple(byte[] scalar, EdwardsPoint sum) {
        int[][] scratch = new int[5][LIMBS];
        int carry = 0;
        for (int position = 0; position < POSITIONS; position++) {
            int digit = digit(scalar, position * DIGIT_BITS) + carry;
            carry = digit > MULTIPLES ? 1 : 0;
            digit -= carry << DIGIT_BITS;
            if (digit != 0) {
                add((position * MULTIPLES + Math.abs(digit) - 1) * ENTRY, digit < 0, sum, scratch);
            }
        }
    }

    private static int digit(byte[] scalar, int bit) {
        int at = bit >>> 3;
        int next = at + 1 < scalar.length ? scalar[at + 1] & 0xff : 0;
        return ((scalar[at] & 0xff) | next << 8) >>> (bit & 7) & (2 * MULTIPLES - 1);
    }

    /** Adds one entry with the formula of RFC 8032 §5.1.4, whose intermediate values are all halved. */
    private void add(int at, boolean negated, EdwardsPoint sum, int[][] scratch) {
        int[] e = scratch[0];
        int[] f = scratch[1];
        int[] g = scratch[2];
        int[] h = scratch[3];
        int[] factor = scratch[4];
        X25519Field.apm(sum.y, sum.x, g, f);
        System.arraycopy(entries, negated ? at + LIMBS : at, factor, 0, LIMBS);
        X25519Field.mul(g, factor, g);
        System.arraycopy(entries, negated ? at : at + LIMBS, factor, 0, LIMBS);
        X25519Field.mul(f, factor, f);
        X25519Field.apm(g, f, h, e);
        System.arraycopy(entries, at + 2 * LIMBS, factor, 0, LIMBS);
        X25519Field.mul(sum.t, factor, factor);
        X25519Field.apm(sum.z, factor, negated ? f : g, negated ? g : f);
        X25519Field.mul(e, f, sum.x);
        X25519Field.mul(g, h, sum.y);
        X25519Field.mul(f, g, sum.z);
        X25519Field.mul(e, h, sum.t);
    }
}
