package dev.starling.testbed.compare;

import java.time.Duration;
import java.util.SplittableRandom;

/**
 * The symmetric one-way latency of each pair of peers. It is uniform between two bounds and derived only from the seed,
 * so that two worlds can have the same network.
 */
record PairDelays(long seed, Duration min, Duration max) {
    /**
     * Returns the latency between two peers.
     *
     * @param one a peer's index in the order of opening, from 0, as is {@code other}
     */
    long delayNs(int one, int other) {
        long pair = (long) Math.min(one, other) << 32 | Math.max(one, other);
        double share = new SplittableRandom(seed * 0x9e3779b97f4a7c15L ^ pair * 0xbf58476d1ce4e5b9L).nextDouble();
        return min.toNanos() + (long) (share * (max.toNanos() - min.toNanos()));
    }
}
