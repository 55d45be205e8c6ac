package dev.starling.internal.srp.summary;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The summary of a peer's packets under an id prefix, as carried in the body of a SYNC (docs/protocol/srp.md §8).
 *
 * <p>The wire format is a u8 count of prefix digits; the digits, two per byte, after a zero digit if their count is
 * odd; the 20-byte hash; and a u8 index and a 20-byte hash for each non-empty bucket in ascending order. The received
 * hash is not checked against the buckets, because an inconsistency harms only the sender.
 *
 * @param prefix 0…64 lower-case hexadecimal digits
 * @param hash the 20-byte SHA-1 over the concatenated hexadecimal hashes of the non-empty buckets
 * @param buckets 16 hashes of 20 bytes, indexed by the digit after the prefix; null for an empty bucket
 */
public record CacheSummary(String prefix, Bytes hash, List<@Nullable Bytes> buckets) {
    /** The number of buckets, one for each hexadecimal digit. */
    public static final int BUCKETS = 16;

    /** The maximum prefix length, which is that of a whole packet id. */
    static final int PREFIX_MAX = 64;

    /** The hash of a summary without buckets, which is the SHA-1 of the empty string. */
    public static final Bytes EMPTY_HASH = Bytes.wrap(Hashes.sha1());

    private static final int HASH_BYTES = 20;
    private static final int DIGIT_BITS = 4;
    private static final String DIGITS = "0123456789abcdef";

    public CacheSummary {
        if (prefix.length() > PREFIX_MAX) {
            throw new IllegalArgumentException("a prefix has at most 64 digits, not " + prefix.length());
        }
        for (int i = 0; i < prefix.length(); i++) {
            digit(prefix, i);
        }
        requireHash(hash);
        if (buckets.size() != BUCKETS) {
            throw new IllegalArgumentException("a summary has 16 buckets, not " + buckets.size());
        }
        List<@Nullable Bytes> copy = new ArrayList<>(buckets);
        for (Bytes bucket : copy) {
            if (bucket != null) {
                requireHash(bucket);
            }
        }
        buckets = Collections.unmodifiableList(copy);
    }

    /** Returns a summary of these buckets with its computed hash. */
    public static CacheSummary of(String prefix, List<@Nullable Bytes> buckets) {
        StringBuilder text = new StringBuilder(BUCKETS * 2 * HASH_BYTES);
        for (Bytes bucket : buckets) {
            if (bucket != null) {
                text.append(bucket.hex());
            }
        }
        Bytes hash = text.isEmpty()
                ? EMPTY_HASH
                : Bytes.wrap(Hashes.sha1(Bytes.utf8(text.toString()).backingArray()));
        return new CacheSummary(prefix, hash, buckets);
    }

    /**
     * Returns the given ids that a bucket with this hash lacks, or null if the bucket also holds other ids.
     *
     * @param ids a few ids in ascending order; all their subsets are tried
     */
    public static @Nullable List<Bytes> missingFrom(List<Bytes> ids, Bytes bucketHash) {
        List<byte[]> texts =
                ids.stream().map(id -> Bytes.utf8(id.hex()).backingArray()).toList();
        for (int subset = (1 << ids.size()) - 1; subset > 0; subset--) {
            List<byte[]> held = new ArrayList<>();
            List<Bytes> lacking = new ArrayList<>();
            for (int i = 0; i < ids.size(); i++) {
                if ((subset >> i & 1) == 1) {
                    held.add(texts.get(i));
                } else {
                    lacking.add(ids.get(i));
                }
            }
            if (bucketHash.equals(Bytes.wrap(Hashes.sha1(held.toArray(byte[][]::new))))) {
                return lacking;
            }
        }
        return null;
    }

    /** Returns the prefix of the bucket with this index, which is one digit longer. */
    public String bucketPrefix(int bucket) {
        return prefix + DIGITS.charAt(bucket);
    }

    /**
     * Returns the value of one digit of a prefix.
     *
     * @throws IllegalArgumentException if it is not a lower-case hexadecimal digit
     */
    static int digit(String prefix, int at) {
        int value = DIGITS.indexOf(prefix.charAt(at));
        if (value < 0) {
            throw new IllegalArgumentException("not lower-case hexadecimal: \"" + prefix + "\"");
        }
        return value;
    }

    private static void requireHash(Bytes hash) {
        if (hash.length() != HASH_BYTES) {
            throw new IllegalArgumentException("a SHA-1 hash has 20 bytes, not " + hash.length());
        }
    }

    /** Returns the wire form, which has 21…389 bytes. */
    public Bytes encode() {
        int digits = prefix.length();
        int prefixBytes = (digits + 1) / 2;
        int filled = 0;
        for (Bytes bucket : buckets) {
            filled += bucket == null ? 0 : 1;
        }
        byte[] out = new byte[1 + prefixBytes + HASH_BYTES + filled * (1 + HASH_BYTES)];
        out[0] = (byte) digits;
        int pad = digits & 1;
        for (int i = 0; i < digits; i++) {
            int position = i + pad;
            out[1 + position / 2] |= (byte) (digit(prefix, i) << ((position & 1) == 0 ? DIGIT_BITS : 0));
        }
        int at = put(out, 1 + prefixBytes, hash);
        for (int i = 0; i < BUCKETS; i++) {
            Bytes bucket = buckets.get(i);
            if (bucket != null) {
                out[at] = (byte) i;
                at = put(out, at + 1, bucket);
            }
        }
        return Bytes.wrap(out);
    }

    private static int put(byte[] out, int at, Bytes hash) {
        System.arraycopy(hash.backingArray(), 0, out, at, HASH_BYTES);
        return at + HASH_BYTES;
    }

    /**
     * Decodes the wire form. It accepts exactly what {@link #encode} can write, so re-encoding yields the same bytes.
     *
     * @return the summary, or null if it has more than 64 digits, a non-zero padding digit, missing or surplus bytes,
     *     or bucket indexes that exceed 15 or are not strictly ascending
     */
    public static @Nullable CacheSummary decode(Bytes message) {
        if (message.isEmpty()) {
            return null;
        }
        int digits = message.at(0) & 0xff;
        int prefixBytes = (digits + 1) / 2;
        int bucketsAt = 1 + prefixBytes + HASH_BYTES;
        if (digits > PREFIX_MAX
                || message.length() < bucketsAt
                || (message.length() - bucketsAt) % (1 + HASH_BYTES) != 0) {
            return null;
        }
        String padded = message.slice(1, 1 + prefixBytes).hex();
        if (padded.length() > digits && padded.charAt(0) != '0') {
            return null;
        }
        List<@Nullable Bytes> buckets = new ArrayList<>(Collections.nCopies(BUCKETS, null));
        int previous = -1;
        for (int at = bucketsAt; at < message.length(); at += 1 + HASH_BYTES) {
            int index = message.at(at) & 0xff;
            if (index <= previous || index >= BUCKETS) {
                return null;
            }
            buckets.set(index, message.slice(at + 1, at + 1 + HASH_BYTES));
            previous = index;
        }
        return new CacheSummary(
                padded.substring(padded.length() - digits), message.slice(1 + prefixBytes, bucketsAt), buckets);
    }
}
