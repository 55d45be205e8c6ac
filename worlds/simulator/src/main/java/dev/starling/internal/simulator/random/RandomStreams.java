package dev.starling.internal.simulator.random;

import java.util.SplittableRandom;

/**
 * Derives independent random streams from one seed, by purpose and number. An extra draw in one stream does not affect
 * the others.
 */
public final class RandomStreams {
    private final long seed;

    public RandomStreams(long seed) {
        this.seed = seed;
    }

    public SplittableRandom of(String purpose, long number) {
        long h = seed;
        for (int i = 0; i < purpose.length(); i++) {
            h = mix(h + purpose.charAt(i));
        }
        return new SplittableRandom(mix(h ^ mix(number)));
    }

    /** Returns a uniform hash of the seed, a purpose and two numbers, which serves as a stateless draw. */
    public long hash(long purpose, long one, long other) {
        return mix(mix(mix(seed + purpose) ^ one) + mix(other));
    }

    /** Applies the finalizer of SplitMix64. */
    public static long mix(long x) {
        long z = x + 0x9e3779b97f4a7c15L;
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }
}
