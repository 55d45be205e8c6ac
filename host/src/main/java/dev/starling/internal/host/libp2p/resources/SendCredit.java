package dev.starling.internal.host.libp2p.resources;

import dev.starling.internal.host.flow.ByteBudget;

/**
 * Decides how much an application may write to a stream. The multiplexer's credit is the upper bound. Beyond a small guaranteed
 * buffer, unsent data also needs a lease, so that many stalled streams cannot fill the heap. Guarded by the stream's lock.
 */
public final class SendCredit {
    private static final int GUARANTEED_BYTES = 32 << 10;
    /** A blocked writer is woken only for this much credit, unless the multiplexer's buffer is smaller. */
    private static final int WAKE_BYTES = 128 << 10;

    private final ByteBudget budget;
    private final ByteBudget.Lease lease;
    private int credit;
    /** The credit that is available when nothing is waiting to be sent. */
    private int creditMax;

    private int unsentBytes;
    /** Whether the budget has refused the last write. */
    private boolean refused;

    public SendCredit(ByteBudget budget) {
        this.budget = budget;
        lease = budget.lease();
    }

    /** Adds the multiplexer's credit, which it returns for data that it has sent. */
    public void add(int bytes) {
        credit += bytes;
        creditMax = Math.max(creditMax, credit);
        unsentBytes = Math.max(0, unsentBytes - bytes);
        cover(unsentBytes);
    }

    /** Returns whether a writer with this many bytes should proceed. */
    public boolean isAvailable(int wanted) {
        return credit >= Math.min(wanted, Math.clamp((creditMax + 1) / 2, 1, WAKE_BYTES))
                && (!refused || unsentBytes <= GUARANTEED_BYTES / 2);
    }

    /** Takes up to {@code wanted} bytes of credit and returns the amount taken. */
    public int take(int wanted) {
        int bytes = Math.min(wanted, credit);
        // Stalled writers keep their leases, so they leave half of the budget to the copy buffers of active streams.
        refused = unsentBytes + bytes > GUARANTEED_BYTES && (budget.isScarce() || !cover(unsentBytes + bytes));
        if (refused) {
            bytes = Math.max(0, GUARANTEED_BYTES - unsentBytes);
        }
        credit -= bytes;
        unsentBytes += bytes;
        return bytes;
    }

    private boolean cover(int bytes) {
        return lease.resize(Math.max(0, bytes - GUARANTEED_BYTES));
    }

    public void release() {
        lease.close();
    }
}
