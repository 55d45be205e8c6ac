package dev.starling.internal.srp.sketch;

import dev.starling.core.Bytes;
import dev.starling.internal.srp.timing.SrpTiming;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides with which neighbours a peer compares caches while it lacks many packets (docs/protocol/srp.md §18). Every
 * neighbour would push the same packets in the same order, so one becomes the source and the others are deferred. They
 * are deferred only for a limited time, because a source may be slow, claim packets that it lacks, or push junk
 * endlessly.
 */
public final class CatchUpScheduler {
    /** The number of packets that counts as many, both for a neighbour's lead and for a run of pushed packets. */
    private static final int MANY_PACKETS = 32;

    /**
     * While packets are flowing, one in this many neighbours with a similar cache size is still compared with, because
     * it may lack a local packet.
     */
    private static final int EQUALS_EVERY = 8;

    private @Nullable Bytes source;
    private long takenNs = Long.MIN_VALUE;

    /**
     * The time at which a neighbour drawn by this peer was last admitted. It is separate from {@link #takenNs}, which
     * any requesting peer can renew.
     */
    private long drawnNs = Long.MIN_VALUE;

    private int inRow;
    private long gainedNs = Long.MIN_VALUE;

    /** Records that a pushed packet was new. */
    public void gained(long nowNs) {
        inRow = hasGainedSince(nowNs - SrpTiming.PUSH_GAP_NS) ? Math.min(inRow + 1, MANY_PACKETS) : 1;
        gainedNs = nowNs;
    }

    public boolean hasGainedSince(long ns) {
        return gainedNs >= ns;
    }

    /**
     * Returns whether to compare with this neighbour now.
     *
     * @param ahead the number of packets by which its claimed cache size exceeds the local one
     * @param drawn whether this peer chose the neighbour; among the neighbours that request a comparison, an attacker
     *     would always be first
     */
    public boolean admits(Bytes peerId, long ahead, boolean drawn, long nowNs, RandomGenerator random) {
        boolean flowing = nowNs < flowEndNs();
        if (ahead < MANY_PACKETS && (!flowing || ahead <= -MANY_PACKETS || random.nextInt(EQUALS_EVERY) == 0)) {
            return true;
        }
        if (flowing) {
            boolean due = drawn && drawnNs <= nowNs - SrpTiming.SOURCE_INTERVAL_NS;
            drawnNs = due ? nowNs : drawnNs;
            return due;
        }
        if (takenNs <= nowNs - SrpTiming.SOURCE_INTERVAL_NS) {
            drawnNs = source == null ? nowNs : drawnNs;
            source = peerId;
            takenNs = nowNs;
        }
        return isSource(peerId) || nowNs >= freeNs();
    }

    public boolean isSource(Bytes peerId) {
        return source != null && source.equals(peerId);
    }

    /** Returns the time from which no neighbour is deferred, unless more packets arrive. */
    public long freeNs() {
        return inRow == MANY_PACKETS && gainedNs > takenNs
                ? flowEndNs()
                : Math.max(0, takenNs + SrpTiming.SOURCE_TIMEOUT_NS);
    }

    private long flowEndNs() {
        return inRow == MANY_PACKETS ? gainedNs + SrpTiming.PUSH_GAP_NS : Long.MIN_VALUE;
    }
}
