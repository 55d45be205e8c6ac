package dev.starling.srp.sketch;

import dev.starling.core.Bytes;
import java.util.random.RandomGenerator;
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

    /** While packets flow, one in so many of those who have about as many as we is compared with: it may lack one of ours. */
    private static final int EQUALS_EVERY = 8;

    private @Nullable Bytes source;
    private long takenNs = Long.MIN_VALUE;

    /** Apart from {@link #takenNs}, which whoever asks can renew. */
    private long drawnNs = Long.MIN_VALUE;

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
    public boolean admits(Bytes peerId, long ahead, boolean drawn, long nowNs, RandomGenerator random) {
        boolean flowing = nowNs < flowEndNs();
        if (ahead < MUCH && (!flowing || ahead <= -MUCH || random.nextInt(EQUALS_EVERY) == 0)) {
            return true;
        }
        if (flowing) {
            boolean due = drawn && drawnNs <= nowNs - ANOTHER_NS;
            drawnNs = due ? nowNs : drawnNs;
            return due;
        }
        if (takenNs <= nowNs - ANOTHER_NS) {
            drawnNs = source == null ? nowNs : drawnNs;
            source = peerId;
            takenNs = nowNs;
        }
        return isSource(peerId) || nowNs >= freeNs();
    }

    public boolean isSource(Bytes peerId) {
        return source != null && source.equals(peerId);
    }

    /** From when on nobody has to wait, unless more packets come. */
    public long freeNs() {
        return inRow == MUCH && gainedNs > takenNs ? flowEndNs() : Math.max(0, takenNs + FIRST_NS);
    }

    private long flowEndNs() {
        return inRow == MUCH ? gainedNs + NEXT_NS : Long.MIN_VALUE;
    }
}
