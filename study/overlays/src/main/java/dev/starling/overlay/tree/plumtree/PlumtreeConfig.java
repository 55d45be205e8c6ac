package dev.starling.overlay.tree.plumtree;

import java.time.Duration;

/**
 * The parameters of Plumtree.
 *
 * @param announceNs the time for which announcements are batched
 * @param graftAfterNs the delay from the first announcement of an item to the first GRAFT, which should exceed the
 *     latency of eager push
 * @param graftAgainNs the delay between further GRAFTs for the item
 * @param thresholdHops the number of hops by which an announced path must be shorter for the peer to switch to it, or
 *     {@link #NO_OPTIMIZATION}
 * @param itemsMax the number of items stored to answer GRAFTs; the oldest is evicted first
 * @param seenMax the number of ids remembered to detect duplicates
 * @param missingMax the maximum number of missing items that are tracked
 * @param idsMax the maximum number of ids in an IHAVE; a larger one is rejected
 * @param neighboursMax the maximum number of links
 */
public record PlumtreeConfig(
        long announceNs,
        long graftAfterNs,
        long graftAgainNs,
        int thresholdHops,
        int itemsMax,
        int seenMax,
        int missingMax,
        int idsMax,
        int neighboursMax) {
    /** The value of {@code thresholdHops} that disables the tree optimization. */
    public static final int NO_OPTIMIZATION = Integer.MAX_VALUE;

    /**
     * The defaults: batches of 100 ms, the first GRAFT after 500 ms and then one every 100 ms, and a threshold of 7
     * hops (about one diameter, as in the paper). The limits are 256 stored items, 4096 seen ids, 256 missing items,
     * 256 ids per IHAVE and 1024 links.
     */
    public static final PlumtreeConfig DEFAULT = new PlumtreeConfig(
            Duration.ofMillis(100).toNanos(),
            Duration.ofMillis(500).toNanos(),
            Duration.ofMillis(100).toNanos(),
            7,
            256,
            4096,
            256,
            256,
            1024);

    public PlumtreeConfig {
        if (announceNs < 0 || graftAfterNs < 1 || graftAgainNs < 1) {
            throw new IllegalArgumentException(
                    "announceNs must not be negative, and the graft delays must be positive: announceNs " + announceNs
                            + ", graftAfterNs " + graftAfterNs + ", graftAgainNs " + graftAgainNs);
        }
        if (thresholdHops < 1) {
            throw new IllegalArgumentException("thresholdHops must be at least 1, not " + thresholdHops);
        }
        if (itemsMax < 1 || seenMax < itemsMax || missingMax < 1 || idsMax < 1 || neighboursMax < 1) {
            throw new IllegalArgumentException("limits must be at least 1, and seenMax at least itemsMax: itemsMax "
                    + itemsMax
                    + ", seenMax " + seenMax + ", missingMax " + missingMax + ", idsMax " + idsMax + ", neighboursMax "
                    + neighboursMax);
        }
    }

    /** Returns a copy with the given optimization threshold. */
    public PlumtreeConfig thresholdHops(int hops) {
        return new PlumtreeConfig(
                announceNs, graftAfterNs, graftAgainNs, hops, itemsMax, seenMax, missingMax, idsMax, neighboursMax);
    }
}
