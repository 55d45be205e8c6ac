package dev.starling.overlay.membership.cyclon;

import java.time.Duration;

/**
 * The parameters of Cyclon.
 *
 * @param viewMax the view size (the paper's cache size)
 * @param shuffleLength the number of entries exchanged in a shuffle, including the initiator's own
 * @param walk the length of the random walks that introduce a new peer
 * @param periodNs the interval between shuffles
 */
public record CyclonConfig(int viewMax, int shuffleLength, int walk, long periodNs) {
    /** The paper's sizes: a view of 20, a shuffle of 8 entries every 10 s, and walks of 5 steps. */
    public static final CyclonConfig DEFAULT =
            new CyclonConfig(20, 8, 5, Duration.ofSeconds(10).toNanos());

    public CyclonConfig {
        if (viewMax < 1 || shuffleLength < 1 || shuffleLength > viewMax) {
            throw new IllegalArgumentException("Cyclon's shuffle length must be from 1 to the view size, but it is "
                    + shuffleLength + " for a view of " + viewMax);
        }
        if (walk < 0 || periodNs < 1) {
            throw new IllegalArgumentException(
                    "walk must be at least 0 and periodNs at least 1, not " + walk + " and " + periodNs);
        }
    }

    /** Returns a copy with the given view size and shuffle length. */
    public CyclonConfig sizes(int view, int exchanged) {
        return new CyclonConfig(view, exchanged, walk, periodNs);
    }

    /** Returns a copy with the given shuffle interval. */
    public CyclonConfig period(Duration period) {
        return new CyclonConfig(viewMax, shuffleLength, walk, period.toNanos());
    }
}
