package dev.starling.testbed.overlay;

import java.util.Set;

/**
 * The results of one round.
 *
 * @param number the round's number, from 1
 * @param endedMs the world time at its end
 * @param event the kills and joins before it, or an empty string
 * @param changes what kinds of change were among those
 * @param alive the number of running peers at its end
 * @param wanted the number of recipients of its message, or of searches started
 * @param possible how many of them could succeed, such as searches for a file that another running peer has
 * @param reached the number of peers that received the message, or of successful searches
 * @param hopsMax the highest hop count
 * @param latencyMsP50 the median latency, or NaN if nothing was reached
 * @param latencyMsMax the highest latency, counting a lookup until its last response, or NaN if nothing was reached
 * @param messages the number of overlay messages sent during the round
 * @param duplicates how many of them carried data that the receiver already had
 * @param bytes the total size of these messages
 * @param linksMean the mean number of links per peer
 * @param transfersUnderWay the number of downloads in progress
 * @param transfersDone the number of downloads completed so far
 * @param transfersFailed the number of downloads failed so far
 */
public record OverlayRound(
        int number,
        double endedMs,
        String event,
        Set<Change> changes,
        int alive,
        int wanted,
        int possible,
        int reached,
        int hopsMax,
        double latencyMsP50,
        double latencyMsMax,
        long messages,
        long duplicates,
        long bytes,
        double linksMean,
        int transfersUnderWay,
        int transfersDone,
        int transfersFailed) {
    /** A change before a round that the page marks. */
    public enum Change {
        /** Peers were killed or cut off, or hostile ones have joined. */
        FAULT,
        /** All peers were restarted with another overlay. */
        RESTART
    }

    /** Returns the fraction of recipients or searches that was reached, or NaN if there were none. */
    public double share() {
        return wanted == 0 ? Double.NaN : (double) reached / wanted;
    }

    /** Returns whether everything reachable was reached. */
    public boolean isWhole() {
        return reached >= possible;
    }
}
