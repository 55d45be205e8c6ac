package dev.starling.overlay.epidemic.antientropy;

import java.time.Duration;

/**
 * The parameters of anti-entropy.
 *
 * @param mode the direction in which items are transferred
 * @param partners the number of partners per round
 * @param roundsOffered the number of rounds after which an item is discarded, or {@link #FOREVER}
 * @param copiesMax the maximum number of items sent in response to one message
 * @param periodNs the interval between the starts of rounds
 * @param itemsMax the maximum number of stored items; the oldest is evicted first
 * @param seenMax the number of ids remembered, so that a discarded item is not delivered again
 */
public record AntiEntropyConfig(
        Mode mode, int partners, int roundsOffered, int copiesMax, long periodNs, int itemsMax, int seenMax) {
    /** The value of {@code roundsOffered} that retains an item until it is evicted. */
    public static final int FOREVER = Integer.MAX_VALUE;

    /** Push–pull with one partner per second and no limit on rounds. */
    public static final AntiEntropyConfig DEFAULT = new AntiEntropyConfig(
            Mode.PUSH_PULL, 1, FOREVER, 64, Duration.ofSeconds(1).toNanos(), 1024, 8192);

    /** The direction in which items are transferred. */
    public enum Mode {
        /** The partner receives the items that it lacks. */
        PUSH,
        /** The initiator receives the items that it lacks. */
        PULL,
        /** Both peers receive the items that they lack. */
        PUSH_PULL
    }

    public AntiEntropyConfig {
        if (partners < 1 || roundsOffered < 1 || copiesMax < 1 || periodNs < 1 || itemsMax < 1 || seenMax < itemsMax) {
            throw new IllegalArgumentException(
                    "all values must be at least 1, and seenMax at least itemsMax: partners " + partners
                            + ", roundsOffered " + roundsOffered + ", copiesMax " + copiesMax + ", periodNs " + periodNs
                            + ", itemsMax " + itemsMax + ", seenMax " + seenMax);
        }
    }

    /** Returns a copy with the given mode. */
    public AntiEntropyConfig mode(Mode other) {
        return new AntiEntropyConfig(other, partners, roundsOffered, copiesMax, periodNs, itemsMax, seenMax);
    }

    /** Returns a copy that offers items for the given number of rounds. */
    public AntiEntropyConfig roundsOffered(int rounds) {
        return new AntiEntropyConfig(mode, partners, rounds, copiesMax, periodNs, itemsMax, seenMax);
    }

    /** Returns a copy with the given number of partners per round. */
    public AntiEntropyConfig partners(int others) {
        return new AntiEntropyConfig(mode, others, roundsOffered, copiesMax, periodNs, itemsMax, seenMax);
    }

    /** Returns a copy with the given round interval. */
    public AntiEntropyConfig period(Duration period) {
        return new AntiEntropyConfig(mode, partners, roundsOffered, copiesMax, period.toNanos(), itemsMax, seenMax);
    }
}
