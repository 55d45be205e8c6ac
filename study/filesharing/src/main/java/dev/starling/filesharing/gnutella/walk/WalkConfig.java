package dev.starling.filesharing.gnutella.walk;

import java.time.Duration;

/**
 * The parameters of a search.
 *
 * @param walkers the number of walkers, typically 16 to 64
 * @param ttl the maximum number of steps of a walker, or the TTL of a flood or of the last ring
 * @param checkEvery the number of steps after which a walker checks with the origin; 4 by default
 * @param ringWait the time to wait per hop of a ring before the next ring starts
 * @param seenMax the number of floods remembered to detect duplicates
 * @param neighboursMax the maximum number of links; further links are ignored
 */
public record WalkConfig(
        Method method, int walkers, int ttl, int checkEvery, Duration ringWait, int seenMax, int neighboursMax) {
    /** The search strategy. */
    public enum Method {
        WALK,
        RING,
        FLOOD
    }

    /** 32 walkers of at most 1,024 steps, which check with the origin at every fourth step. */
    public static final WalkConfig WALK = new WalkConfig(Method.WALK, 32, 1024, 4, Duration.ofMillis(4), 512, 1 << 20);

    /** Expanding rings up to TTL 8. */
    public static final WalkConfig RING = new WalkConfig(Method.RING, 1, 8, 4, Duration.ofMillis(4), 512, 1 << 20);

    /** A flood with TTL 8. */
    public static final WalkConfig FLOOD = new WalkConfig(Method.FLOOD, 1, 8, 4, Duration.ofMillis(4), 512, 1 << 20);

    public WalkConfig {
        if (walkers < 1 || walkers > 1 << 16 || ttl < 1 || ttl > 1 << 24 || checkEvery < 1) {
            throw new IllegalArgumentException("a search needs 1 to 65,536 walkers, a TTL from 1 to 2^24 and a check"
                    + " interval of at least 1 step, not walkers " + walkers + ", ttl " + ttl + ", checkEvery "
                    + checkEvery);
        }
        if (!ringWait.isPositive() || seenMax < 1 || neighboursMax < 1) {
            throw new IllegalArgumentException("ringWait, seenMax and neighboursMax must be positive, not " + ringWait
                    + ", " + seenMax + " and " + neighboursMax);
        }
    }

    /** Returns a copy with the given number of walkers and check interval. */
    public WalkConfig walkers(int count, int check) {
        return new WalkConfig(method, count, ttl, check, ringWait, seenMax, neighboursMax);
    }

    /** Returns a copy with the given TTL. */
    public WalkConfig ttl(int links) {
        return new WalkConfig(method, walkers, links, checkEvery, ringWait, seenMax, neighboursMax);
    }
}
