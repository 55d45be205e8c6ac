package dev.starling.srp.sketch;

import dev.starling.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * With whom a peer compares while it lacks much (docs/protocol/srp.md §18). Each neighbour would hand over the same packets in the same order, so one is
 * the source and the others wait. Not for ever: a source may be slow, promise what it does not have, or hand over junk without end.
 */
public final class CatchUp {
    private static final long MS = 1_000_000L;

    /** So many packets are much: that a neighbour has more, or that were handed over in a row. */
    private static final int MUCH = 32;

    /** So long a source has for its first packets, and for each further one. */
    private static final long FIRST_NS = 1000 * MS;

    private static final long NEXT_NS = 300 * MS;

    /** So long after a source was taken there may be another. */
    private static final long ANOTHER_NS = 4000 * MS;

    private @Nullable Bytes source;
    private long takenNs = Long.MIN_VALUE;
    private int inRow;
    private long gainedNs = Long.MIN_VALUE;

    /** A packet that was handed over is new. */
    public void gained(long nowNs) {
        inRow = hasGainedSince(nowNs - NEXT_NS) ? Math.min(inRow + 1, MUCH) : 1;
        gainedNs = nowNs;
    }

    public boolean hasGainedSince(long ns) {
        return gainedNs >= ns;
    }

    /**
     * Whether to compare with this neighbour now.
     *
     * @param ahead how many packets more than we it says that it has
     * @param drawn whether we have chosen it: among those who ask, an attacker would always be the first
     */
    public boolean admits(Bytes peerId, long ahead, boolean drawn, long nowNs) {
        boolean flowing = inRow == MUCH && hasGainedSince(nowNs - NEXT_NS);
        if (!flowing && ahead < MUCH) {
            return true;
        }
        if (takenNs <= nowNs - ANOTHER_NS && (drawn || !flowing)) {
            source = peerId;
            takenNs = nowNs;
            return true;
        }
        return !flowing && (peerId.equals(source) || takenNs <= nowNs - FIRST_NS);
    }
}
