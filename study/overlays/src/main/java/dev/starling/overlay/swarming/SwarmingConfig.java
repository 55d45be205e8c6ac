package dev.starling.overlay.swarming;

import java.time.Duration;

/**
 * The parameters of a swarm.
 *
 * @param pieces the number of pieces in the file
 * @param slots the number of regular unchoke slots, 4 by default; one more peer is unchoked optimistically
 * @param rechokeEvery the interval between choking rounds; 10 s by default
 * @param optimisticRounds the number of rounds after which the optimistic unchoke rotates; 3 by default
 * @param selection the piece selection strategy
 * @param reciprocal whether the best uploaders are unchoked (tit-for-tat); otherwise all slots are assigned at random
 * @param neighboursMax the maximum number of links
 */
public record SwarmingConfig(
        int pieces,
        int slots,
        Duration rechokeEvery,
        int optimisticRounds,
        Selection selection,
        boolean reciprocal,
        int neighboursMax) {
    /** The piece selection strategy. */
    public enum Selection {
        RAREST,
        RANDOM
    }

    /** BitTorrent's values, for a file of 200 pieces. */
    public static final SwarmingConfig DEFAULT =
            new SwarmingConfig(200, 4, Duration.ofSeconds(10), 3, Selection.RAREST, true, 200);

    public SwarmingConfig {
        if (pieces < 1 || pieces > 1 << 20 || slots < 1 || slots > 100 || optimisticRounds < 1 || neighboursMax < 1) {
            throw new IllegalArgumentException(
                    "a swarm needs 1 to 2^20 pieces, 1 to 100 slots and limits of at least 1, not pieces " + pieces
                            + ", slots " + slots + ", optimisticRounds " + optimisticRounds + ", neighboursMax "
                            + neighboursMax);
        }
        if (!rechokeEvery.isPositive()) {
            throw new IllegalArgumentException("rechokeEvery must be positive, not " + rechokeEvery);
        }
    }
}
