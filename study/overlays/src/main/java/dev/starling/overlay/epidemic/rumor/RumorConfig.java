package dev.starling.overlay.epidemic.rumor;

import java.time.Duration;

/**
 * The parameters that select a variant of rumor mongering.
 *
 * @param variant push or pull
 * @param feedback whether only contacts with sites that already had the rumor count towards losing interest; if false,
 *     all contacts count (blind)
 * @param counter whether a site loses interest after k such contacts; if false, it does so with probability 1/k at each
 *     one (coin)
 * @param k the parameter of the counter or coin, at least 1
 * @param periodNs the length of a cycle
 * @param rumorsMax the maximum number of stored rumors; the oldest is evicted first
 */
public record RumorConfig(Variant variant, boolean feedback, boolean counter, int k, long periodNs, int rumorsMax) {
    /** Push with feedback and a counter of 3, at one cycle per second. */
    public static final RumorConfig DEFAULT =
            new RumorConfig(Variant.PUSH, true, true, 3, Duration.ofSeconds(1).toNanos(), 1024);

    /** The side that initiates a contact. */
    public enum Variant {
        /** Sites with a hot rumor send it to a random site. */
        PUSH,
        /** Every site asks a random site for its hot rumors. */
        PULL
    }

    public RumorConfig {
        if (k < 1 || periodNs < 1 || rumorsMax < 1) {
            throw new IllegalArgumentException(
                    "all values must be at least 1: k " + k + ", periodNs " + periodNs + ", rumorsMax " + rumorsMax);
        }
    }

    /** Returns a copy with the given variant and the same period and capacity. */
    public RumorConfig variant(Variant other, boolean withFeedback, boolean withCounter, int limit) {
        return new RumorConfig(other, withFeedback, withCounter, limit, periodNs, rumorsMax);
    }

    /** Returns a copy with the given cycle length. */
    public RumorConfig period(Duration period) {
        return new RumorConfig(variant, feedback, counter, k, period.toNanos(), rumorsMax);
    }
}
