package dev.starling.internal.srp.sending;

import dev.starling.core.Bytes;
import dev.starling.internal.core.collections.RateTable;

/**
 * Limits the PUBLISH and JOIN packets sent to each reference peer, which drops those beyond 1024 per minute of its
 * clock (docs/protocol/srp.md §11 M). All senders of such packets share one budget per peer.
 */
public final class ReferencePeerQuota {
    /** The sustained rate. With a burst of {@value #BURST}, it allows at most 1020 packets in any minute. */
    private static final int PER_SECOND = 12;

    private static final int BURST = 300;

    /** The most packets that can be sent in one minute. */
    public static final int PER_MINUTE = BURST + 60 * PER_SECOND;

    private final RateTable<Bytes> budgets;

    /**
     * Creates the budgets.
     *
     * @param peers the maximum number of peers to track
     */
    public ReferencePeerQuota(int peers) {
        budgets = RateTable.perSecond(PER_SECOND, BURST, peers);
    }

    /** Returns whether the peer accepts another packet now, and counts it if so. */
    public boolean take(Bytes peerId, long nowNs) {
        return budgets.take(peerId, 1, nowNs);
    }
}
