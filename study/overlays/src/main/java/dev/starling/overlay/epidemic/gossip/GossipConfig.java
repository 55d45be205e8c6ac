package dev.starling.overlay.epidemic.gossip;

import java.time.Duration;

/**
 * The parameters of round-based gossip.
 *
 * @param mode push, pull or both
 * @param fanout the number of partners per round, drawn independently
 * @param roundsHot the number of rounds in which an item is forwarded: {@link #FOREVER}, or 1 for infect and die
 * @param periodNs the interval between the starts of rounds
 * @param itemsMax the maximum number of stored items; the oldest is evicted first
 * @param idsMax the maximum number of ids in a pull request; a larger request is rejected
 */
public record GossipConfig(Mode mode, int fanout, int roundsHot, long periodNs, int itemsMax, int idsMax) {
    /** The value of {@code roundsHot} that forwards an item until it is evicted. */
    public static final int FOREVER = Integer.MAX_VALUE;

    /** Push–pull with one partner per second and no limit on rounds. */
    public static final GossipConfig DEFAULT =
            new GossipConfig(Mode.PUSH_PULL, 1, FOREVER, Duration.ofSeconds(1).toNanos(), 1024, 1024);

    /** The side that initiates a transfer. */
    public enum Mode {
        /** Peers send their hot items unsolicited. */
        PUSH,
        /** Peers request the items that they may lack. */
        PULL,
        /** Peers both push and pull. */
        PUSH_PULL;

        boolean pushes() {
            return this != PULL;
        }

        boolean pulls() {
            return this != PUSH;
        }
    }

    public GossipConfig {
        if (fanout < 1 || roundsHot < 1 || periodNs < 1 || itemsMax < 1 || idsMax < itemsMax) {
            throw new IllegalArgumentException("all values must be at least 1, and idsMax at least itemsMax: fanout "
                    + fanout + ", roundsHot " + roundsHot + ", periodNs " + periodNs
                    + ", itemsMax "
                    + itemsMax + ", idsMax " + idsMax);
        }
    }

    /** Returns a copy with the given mode. */
    public GossipConfig mode(Mode other) {
        return new GossipConfig(other, fanout, roundsHot, periodNs, itemsMax, idsMax);
    }

    /** Returns a copy with the given number of partners per round. */
    public GossipConfig fanout(int partners) {
        return new GossipConfig(mode, partners, roundsHot, periodNs, itemsMax, idsMax);
    }

    /** Returns a copy in which items stay hot for the given number of rounds. */
    public GossipConfig roundsHot(int rounds) {
        return new GossipConfig(mode, fanout, rounds, periodNs, itemsMax, idsMax);
    }

    /** Returns a copy with the given round interval. */
    public GossipConfig period(Duration period) {
        return new GossipConfig(mode, fanout, roundsHot, period.toNanos(), itemsMax, idsMax);
    }
}
