package dev.starling.srp.sketch;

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
 * A set of packet ids as a rateless invertible Bloom lookup table (Yang, Gilad, Alizadeh 2024): an endless row of symbols, of which
 * some 1.4 for each id that two sets do not share tell these ids.
 *
 * <p>An id counts by a <em>name</em> of 40 bits that depends on a salt, so that nobody can make ids that collide. Its word is the name and 24
 * bits of the name's hash; symbol i is the exclusive or of the words that fall into it, each with the chance 1 / (1 + i/2). The paper's symbols also
 * count their words, to tell on which side one is: here the decoder looks into its own set, and a symbol has eight bytes.
 */
public final class Sketch {
    /** The length of a name. */
    public static final int NAME_BYTES = 5;

    private static final int CHECK_BITS = Long.SIZE - Byte.SIZE * NAME_BYTES;
    private static final int SIEVE_HOLES = 1 << 12;
    /** So many words go through their symbols side by side: a word's steps wait for each other, those of several do not. */
    private static final int ABREAST = 256;

    private static final long STEP = 0x9e3779b97f4a7c15L;

    /**
     * What only one of two sets has.
     *
     * @param ours the ids that only we have
     * @param theirs the names of those that only the other has
     */
    public record Difference(List<Bytes> ours, List<Long> theirs) {}

    private final IdRow ids;
    private final long[] names;

    /** @param all ids of at least 16 bytes */
    public Sketch(Collection<Bytes> all, long salt) {
        this(IdRow.of(all), salt);
    }

    /** Holds until the row changes. */
    public Sketch(IdRow ids, long salt) {
        this.ids = ids;
        names = new long[ids.closeUp()];
        for (int i = 0; i < names.length; i++) {
            names[i] = mix(mix(ids.firstHalf(i) ^ salt) ^ ids.secondHalf(i)) >>> CHECK_BITS;
        }
    }

    /** How many symbols tell a difference in nineteen of twenty cases, when a {@link Tally} says that it has so many ids. */
    public static int symbolsFor(int differences) {
        return 12 + (int) (2.5 * differences);
    }

    /** The last step of SplitMix64. */
    private static long mix(long value) {
        long z = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }

    private static long word(long name) {
        return name << CHECK_BITS | mix(name + STEP) >>> (Long.SIZE - CHECK_BITS);
    }

    /** The first symbols. */
    public long[] symbols(int count) {
        long[] symbols = new long[count];
        long[] words = new long[Math.min(names.length, ABREAST)];
        int[] places = new int[words.length];
        for (int from = 0; from < names.length && count > 0; from += ABREAST) {
            int going = Math.min(ABREAST, names.length - from);
            for (int i = 0; i < going; i++) {
                words[i] = word(names[from + i]);
                places[i] = 0;
            }
            for (int step = 1; going > 0; step++) {
                going = step(words, places, going, step, symbols);
            }
        }
        return symbols;
    }

    /** Puts each word into the symbol where it is, and moves it on. Those that have not passed the end close up; returns how many. */
    private static int step(long[] words, int[] places, int going, int step, long[] symbols) {
        for (int i = 0; i < going; i++) {
            symbols[places[i]] ^= words[i];
            places[i] = next(words[i], step, places[i]);
        }
        int left = 0;
        for (int i = 0; i < going; i++) {
            int place = places[i];
            words[left] = words[i];
            places[left] = place;
            // One where it is before the end, without a branch that no processor could foresee.
            left += (place - symbols.length) >>> (Integer.SIZE - 1);
        }
        return left;
    }

    /** The symbol that a word falls into behind this one, at its step 1, 2, …. */
    private static int next(long word, int step, int at) {
        double uniform = ((mix(word + step * STEP) >>> 32) + 1) / 0x1p32;
        long gap = Math.max(1, (long) Math.ceil((at + 1.5) * (1 / Math.sqrt(uniform) - 1)));
        return (int) Math.min(Integer.MAX_VALUE, at + gap);
    }

    /** Takes a word out of its symbols. */
    private static void toggle(long word, long[] symbols, Deque<Integer> changed) {
        for (int step = 1, at = 0; at < symbols.length; at = next(word, step++, at)) {
            symbols[at] ^= word;
            changed.add(at);
        }
    }

    /**
     * What differs from a set with these first symbols; null when they do not suffice.
     *
     * @param known which of them have come; without the first it cannot be said that nothing is left
     */
    public @Nullable Difference against(long[] theirs, BitSet known) {
        long[] left = symbols(theirs.length);
        Deque<Integer> open = new ArrayDeque<>();
        for (int i = 0; i < left.length; i++) {
            left[i] ^= theirs[i];
            open.add(i);
        }
        Set<Long> found = new LinkedHashSet<>();
        while (!open.isEmpty()) {
            int at = open.remove();
            long name = left[at] >>> CHECK_BITS;
            if (known.get(at) && left[at] != 0 && left[at] == word(name)) {
                // Made-up symbols could tell the same names for ever.
                if (!found.add(name) || found.size() > left.length) {
                    return null;
                }
                toggle(left[at], left, open);
            }
        }
        if (!known.get(0) || left[0] != 0) {
            return null;
        }
        List<Bytes> ours = new ArrayList<>();
        BitSet sieve = sieve(found);
        for (int i = 0; i < names.length && !found.isEmpty(); i++) {
            if (sieve.get(hole(names[i])) && found.remove(names[i])) {
                ours.add(ids.id(i));
            }
        }
        return new Difference(ours, List.copyOf(found));
    }

    /** The ids that have these names. */
    public List<Bytes> named(Collection<Long> wanted) {
        Set<Long> set = new HashSet<>(wanted);
        BitSet sieve = sieve(set);
        List<Bytes> found = new ArrayList<>();
        for (int i = 0; i < names.length; i++) {
            if (sieve.get(hole(names[i])) && set.contains(names[i])) {
                found.add(ids.id(i));
            }
        }
        return found;
    }

    /** Those of these names that no id has. */
    public List<Long> lacking(Collection<Long> wanted) {
        Set<Long> left = new LinkedHashSet<>(wanted);
        BitSet sieve = sieve(left);
        for (long name : names) {
            if (sieve.get(hole(name))) {
                left.remove(name);
            }
        }
        return List.copyOf(left);
    }

    /** Few names of a cache are wanted: this spares most others the look into a set. */
    private static BitSet sieve(Set<Long> wanted) {
        BitSet sieve = new BitSet(SIEVE_HOLES);
        wanted.forEach(name -> sieve.set(hole(name)));
        return sieve;
    }

    private static int hole(long name) {
        return (int) name & (SIEVE_HOLES - 1);
    }
}
