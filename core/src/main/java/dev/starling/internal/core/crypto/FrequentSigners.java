package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the Ed25519 signatures of keys that sign often, with a {@link PointTable} for each (docs/adr/0003). It accepts only what
 * BouncyCastle accepts, and its caller lets BouncyCastle decide the rest. This class is thread-safe.
 */
final class FrequentSigners {
    /** A table costs about as much as eight verifications, so keys that displace each other add at most an eighth. */
    static final int SIGNATURES_BEFORE_TABLE = 64;

    static final int TABLES_MAX = 32;
    private static final int COUNTED_MAX = 1 << 10;

    private static final class Base {
        static final PointTable TABLE = new PointTable(EdwardsPoint.base());
    }

    /** @param negated the table of the key's negative */
    private record Signer(Bytes key, PointTable negated) {}

    /**
     * Indexed by the low bits of a key's hash code, which hold the count in an entry. Its other bits tell the keys apart. A race or a
     * collision changes only when a table is built.
     */
    private final AtomicIntegerArray counts = new AtomicIntegerArray(COUNTED_MAX);

    private final AtomicReferenceArray<@Nullable Signer> signers = new AtomicReferenceArray<>(TABLES_MAX);
    private final AtomicInteger built = new AtomicInteger();

    /** Counts a valid signature. Only such a signature shows that its key is a point of the curve, and not of small order. */
    void onVerified(byte[] publicKey) {
        int hash = Arrays.hashCode(publicKey);
        int slot = hash & (COUNTED_MAX - 1);
        int tag = hash - slot;
        int before = counts.get(slot);
        int count = (before & -COUNTED_MAX) == tag ? before - tag + 1 : 1;
        counts.set(slot, tag + count % SIGNATURES_BEFORE_TABLE);
        if (count == SIGNATURES_BEFORE_TABLE && tableOf(publicKey) == null) {
            PointTable table =
                    new PointTable(EdwardsPoint.decodeTrusted(publicKey).negated());
            signers.set(Math.floorMod(built.getAndIncrement(), TABLES_MAX), new Signer(Bytes.of(publicKey), table));
        }
    }

    private @Nullable PointTable tableOf(byte[] publicKey) {
        for (int i = 0; i < TABLES_MAX; i++) {
            Signer signer = signers.get(i);
            if (signer != null && Arrays.equals(signer.key.backingArray(), publicKey)) {
                return signer.negated;
            }
        }
        return null;
    }

    /** Returns whether the key has a table, and the signature of 64 bytes satisfies R = [S]B − [k]A (RFC 8032 §5.1.7). */
    boolean tryVerify(byte[] publicKey, byte[] message, byte[] signature) {
        PointTable table = tableOf(publicKey);
        if (table == null) {
            return false;
        }
        byte[] r = Arrays.copyOf(signature, EdwardsPoint.BYTES);
        byte[] s = Arrays.copyOfRange(signature, EdwardsPoint.BYTES, 2 * EdwardsPoint.BYTES);
        if (littleEndian(s).compareTo(EdwardsPoint.ORDER) >= 0) {
            return false;
        }
        BigInteger k = littleEndian(Hashes.sha512(r, publicKey, message)).mod(EdwardsPoint.ORDER);
        EdwardsPoint sum = EdwardsPoint.neutral();
        Base.TABLE.addMultiple(s, sum);
        table.addMultiple(
                Arrays.copyOf(org.bouncycastle.util.Arrays.reverse(k.toByteArray()), EdwardsPoint.BYTES), sum);
        return Arrays.equals(sum.encode(), r);
    }

    private static BigInteger littleEndian(byte[] number) {
        return new BigInteger(1, org.bouncycastle.util.Arrays.reverse(number));
    }
}
