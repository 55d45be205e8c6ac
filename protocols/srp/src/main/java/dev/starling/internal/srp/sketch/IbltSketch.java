package dev.starling.internal.srp.sketch;

import dev.starling.core.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A set of packet ids encoded as a rateless invertible Bloom lookup table (Yang, Gilad, Alizadeh 2024). The encoding is
 * an infinite sequence of symbols, and about 1.4 symbols per differing id suffice to recover the difference of two
 * sets.
 *
 * <p>Each id is represented by a salted 40-bit <em>short id</em> (a "name" in docs/protocol/srp.md), so an attacker
 * cannot construct colliding ids. Its <em>word</em> is the short id plus a 24-bit checksum. Symbol i is the XOR of the
 * words mapped to it, each with probability 1 / (1 + i/2). The paper's symbols also count their words to determine
 * which side holds one. Here the decoder checks its own set instead, so a symbol takes eight bytes.
 */
public final class IbltSketch {
    /** The length of a short id in bytes. */
    public static final int SHORT_ID_BYTES = 5;

    private static final int CHECK_BITS = Long.SIZE - Byte.SIZE * SHORT_ID_BYTES;
    private static final int FILTER_BITS = 1 << 12;
    /**
     * The number of words that are encoded in one batch. The steps of one word depend on each other, but those of
     * different words can be pipelined.
     */
    private static final int BATCH_SIZE = 256;

    private static final long STEP = 0x9e3779b97f4a7c15L;

    /**
     * The symmetric difference of two sets.
     *
     * @param ours the ids that only the local set has
     * @param theirs the short ids that only the remote set has
     */
    public record Difference(List<Bytes> ours, List<Long> theirs) {}

    private final PackedIdList ids;
    private final long[] shortIds;

    /**
     * Creates a sketch of a collection.
     *
     * @param all ids of at least 16 bytes
     */
    public IbltSketch(Collection<Bytes> all, long salt) {
        this(PackedIdList.of(all), salt);
    }

    /** Creates a sketch that is valid until the list changes. */
    public IbltSketch(PackedIdList ids, long salt) {
        this.ids = ids;
        shortIds = new long[ids.compact()];
        for (int i = 0; i < shortIds.length; i++) {
            shortIds[i] = mix(mix(ids.firstHalf(i) ^ salt) ^ ids.secondHalf(i)) >>> CHECK_BITS;
        }
    }

    /**
     * Returns the number of symbols that decode a difference in 95 % of cases, given a {@link DifferenceEstimator} estimate of its
     * size.
     */
    public static int symbolsFor(int differences) {
        return 12 + (int) (2.5 * differences);
    }

    /** Applies the finalizer of SplitMix64. */
    private static long mix(long value) {
        long z = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }

    private static long word(long shortId) {
        return shortId << CHECK_BITS | mix(shortId + STEP) >>> (Long.SIZE - CHECK_BITS);
    }

    /** Returns the first {@code count} symbols. */
    public long[] symbols(int count) {
        long[] symbols = new long[count];
        long[] words = new long[Math.min(shortIds.length, BATCH_SIZE)];
        int[] indexes = new int[words.length];
        for (int from = 0; from < shortIds.length && count > 0; from += BATCH_SIZE) {
            int active = Math.min(BATCH_SIZE, shortIds.length - from);
            for (int i = 0; i < active; i++) {
                words[i] = word(shortIds[from + i]);
                indexes[i] = 0;
            }
            for (int step = 1; active > 0; step++) {
                active = step(words, indexes, active, step, symbols);
            }
        }
        return symbols;
    }

    /**
     * Adds each word to its current symbol and advances it. The words that have not passed the end are compacted, and
     * their number is returned.
     */
    private static int step(long[] words, int[] indexes, int active, int step, long[] symbols) {
        for (int i = 0; i < active; i++) {
            symbols[indexes[i]] ^= words[i];
            indexes[i] = next(words[i], step, indexes[i]);
        }
        int left = 0;
        for (int i = 0; i < active; i++) {
            int index = indexes[i];
            words[left] = words[i];
            indexes[left] = index;
            // Add one if the index is before the end, without an unpredictable branch.
            left += (index - symbols.length) >>> (Integer.SIZE - 1);
        }
        return left;
    }

    /** Returns the index of the next symbol after {@code at} to which a word maps, in its step 1, 2, …. */
    private static int next(long word, int step, int at) {
        double uniform = ((mix(word + step * STEP) >>> 32) + 1) / 0x1p32;
        long gap = Math.max(1, (long) Math.ceil((at + 1.5) * (1 / Math.sqrt(uniform) - 1)));
        return (int) Math.min(Integer.MAX_VALUE, at + gap);
    }

    /** Removes a word from all its symbols. */
    private static void toggle(long word, long[] symbols, Deque<Integer> changed) {
        for (int step = 1, at = 0; at < symbols.length; at = next(word, step++, at)) {
            symbols[at] ^= word;
            changed.add(at);
        }
    }

    /**
     * Decodes the difference to a set with these first symbols, or returns null if they do not suffice.
     *
     * @param known the symbols that have arrived; the first symbol is required to confirm that decoding is complete
     */
    public @Nullable Difference decode(long[] theirs, BitSet known) {
        long[] left = symbols(theirs.length);
        Deque<Integer> open = new ArrayDeque<>();
        for (int i = 0; i < left.length; i++) {
            left[i] ^= theirs[i];
            open.add(i);
        }
        Set<Long> found = new LinkedHashSet<>();
        while (!open.isEmpty()) {
            int at = open.remove();
            long shortId = left[at] >>> CHECK_BITS;
            if (known.get(at) && left[at] != 0 && left[at] == word(shortId)) {
                // Crafted symbols could yield the same short ids forever.
                if (!found.add(shortId) || found.size() > left.length) {
                    return null;
                }
                toggle(left[at], left, open);
            }
        }
        if (!known.get(0) || left[0] != 0) {
            return null;
        }
        List<Bytes> ours = new ArrayList<>();
        BitSet filter = filterOf(found);
        for (int i = 0; i < shortIds.length && !found.isEmpty(); i++) {
            if (filter.get(filterBit(shortIds[i])) && found.remove(shortIds[i])) {
                ours.add(ids.id(i));
            }
        }
        return new Difference(ours, List.copyOf(found));
    }

    /** Returns the ids with these short ids. */
    public List<Bytes> idsOf(Collection<Long> wanted) {
        Set<Long> set = new HashSet<>(wanted);
        BitSet filter = filterOf(set);
        List<Bytes> found = new ArrayList<>();
        for (int i = 0; i < shortIds.length; i++) {
            if (filter.get(filterBit(shortIds[i])) && set.contains(shortIds[i])) {
                found.add(ids.id(i));
            }
        }
        return found;
    }

    /** Returns the given short ids that match no id in this set. */
    public List<Long> lacking(Collection<Long> wanted) {
        Set<Long> left = new LinkedHashSet<>(wanted);
        BitSet filter = filterOf(left);
        for (long shortId : shortIds) {
            if (filter.get(filterBit(shortId))) {
                left.remove(shortId);
            }
        }
        return List.copyOf(left);
    }

    /** Builds a bit filter for a few wanted short ids, which avoids a set lookup for most others. */
    private static BitSet filterOf(Set<Long> wanted) {
        BitSet filter = new BitSet(FILTER_BITS);
        wanted.forEach(shortId -> filter.set(filterBit(shortId)));
        return filter;
    }

    private static int filterBit(long shortId) {
        return (int) shortId & (FILTER_BITS - 1);
    }
}
