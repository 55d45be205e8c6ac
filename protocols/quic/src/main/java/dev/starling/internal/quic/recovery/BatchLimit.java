package dev.starling.internal.quic.recovery;

import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.internal.core.retry.Backoff;
import java.util.Arrays;

/**
 * Finds out that segmentation offload loses packets without an error, as faulty drivers and virtual devices do. If several flights each
 * lose a packet from further back in its batch than any that arrives, batches shrink to the size that does arrive. A full queue can look
 * the same, so trials with twice that size follow, and each success raises the limit.
 */
final class BatchLimit {
    /** The flights that lower the limit, and the lost trials that confirm it. It is MAX_PROBES of RFC 8899 §5.1.2. */
    private static final int FLIGHTS = 3;

    /** The pause doubles with each trial that fails, up to PMTU_RAISE_TIMER of RFC 8899 §5.1.1. */
    private static final Backoff PAUSES = Backoff.exponential(SECOND, 10 * MINUTE);

    /** Linux's UDP_MAX_SEGMENTS, which no batch reaches. */
    private static final int NO_LIMIT = 64;

    /** The highest position in a batch that each flight has lost. */
    private final int[] lostPositions = new int[FLIGHTS];

    private int flights;
    private long firstSentNs;
    private long flightEndNs = Long.MIN_VALUE;
    private int deliveredPosition;

    private int limit = NO_LIMIT;
    /** The number of trials since the limit was set. */
    private int trials;

    private long trialNs = Long.MIN_VALUE;
    private long nextTrialNs;
    private boolean trialPending;
    private int lostTrials;

    int datagramsMax(long nowNs) {
        return nowNs == trialNs || nowNs >= nextTrialNs ? 2 * limit : limit;
    }

    void onSent(SentPacket packet) {
        if (packet.batchPosition >= limit && packet.sentNs != trialNs) {
            trialNs = packet.sentNs;
            trialPending = true;
            trials++;
            nextTrialNs = trialNs + PAUSES.delayNs(trials + 1);
        }
    }

    void onAcked(SentPacket packet, long nowNs) {
        if (packet.sentNs >= firstSentNs) {
            deliveredPosition = Math.max(deliveredPosition, packet.batchPosition);
        }
        if (packet.batchPosition >= limit) {
            setLimit(packet.batchPosition + 1, nowNs);
        }
    }

    /** Returns whether this loss confirms that the offload is faulty. */
    boolean onLost(SentPacket packet, long nowNs) {
        if (packet.batchPosition >= limit) {
            boolean trial = trialPending && packet.sentNs == trialNs;
            trialPending &= !trial;
            return trial && ++lostTrials == FLIGHTS;
        }
        if (packet.batchPosition > 0) {
            addToFlight(packet, nowNs);
            if (flights == FLIGHTS && isSuspect()) {
                flights = 0;
                setLimit(deliveredPosition + 1, nowNs + PAUSES.delayNs(1));
            }
        }
        return false;
    }

    private void addToFlight(SentPacket packet, long nowNs) {
        if (flights == 0 || packet.sentNs >= flightEndNs) {
            if (flights == 0 || flights == FLIGHTS || !isSuspect()) {
                flights = 0;
                firstSentNs = packet.sentNs;
                deliveredPosition = 0;
            }
            lostPositions[flights++] = 0;
            flightEndNs = nowNs;
        }
        lostPositions[flights - 1] = Math.max(lostPositions[flights - 1], packet.batchPosition);
    }

    private boolean isSuspect() {
        return Arrays.stream(lostPositions, 0, flights).allMatch(position -> position > deliveredPosition);
    }

    private void setLimit(int datagrams, long firstTrialNs) {
        limit = datagrams;
        nextTrialNs = firstTrialNs;
        trials = 0;
        trialPending = false;
        lostTrials = 0;
    }
}
