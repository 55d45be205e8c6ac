package dev.starling.srp.sending;

import dev.starling.core.Bytes;
import dev.starling.tables.RateTable;

/**
 * The PUBLISH and JOIN packets that a reference peer takes from us: it drops what exceeds 1024 in a minute of its clock
 * (docs/protocol/srp.md §11 M). One budget for each such peer, shared by everything that sends them.
 */
public final class ReferenceQuota {
    /** With a burst of {@value #BURST} at most 1020 in any minute. */
    private static final int PER_SECOND = 12;

    private static final int BURST = 300;

    private final RateTable<Bytes> budgets;

    /** @param peers the most peers to remember */
    public ReferenceQuota(int peers) {
        budgets = RateTable.perSecond(PER_SECOND, BURST, peers);
    }

    /** Whether this peer takes another one now; counts it if so. */
    public boolean take(Bytes peerId, long nowNs) {
        return budgets.take(peerId, 1, nowNs);
    }
}
