package dev.starling.internal.store.state;

import dev.starling.internal.core.retry.Backoff;

/**
 * The limits and delays of a store.
 *
 * @param log the size limits of the packet log
 * @param commitDelayNs the time that a packet may wait for a group commit
 * @param commitPackets the number of packets that triggers a commit at once
 * @param queue the capacity of the queue; beyond it, packets are dropped and counted
 * @param backlogBytes the size of the backlog while writes fail; beyond it, the oldest packets are dropped
 * @param peersEveryNs the minimum interval between writes of the known peers, unless a caller waits for durability
 * @param retryMinNs the first retry delay
 * @param retryMaxNs the maximum retry delay
 */
public record StoreSettings(
        SegmentLog.Limits log,
        long commitDelayNs,
        int commitPackets,
        int queue,
        long backlogBytes,
        long peersEveryNs,
        long retryMinNs,
        long retryMaxNs) {
    public static final StoreSettings DEFAULT = new StoreSettings(
            SegmentLog.Limits.DEFAULT,
            50_000_000,
            64,
            8192,
            16_000_000,
            3_000_000_000L,
            1_000_000_000L,
            60_000_000_000L);

    /** Returns the delays after consecutive failures of the disk. */
    Backoff retries() {
        return Backoff.exponential(retryMinNs, retryMaxNs);
    }

    public StoreSettings log(SegmentLog.Limits value) {
        return new StoreSettings(
                value, commitDelayNs, commitPackets, queue, backlogBytes, peersEveryNs, retryMinNs, retryMaxNs);
    }

    StoreSettings queue(int value) {
        return new StoreSettings(
                log, commitDelayNs, commitPackets, value, backlogBytes, peersEveryNs, retryMinNs, retryMaxNs);
    }

    StoreSettings backlogBytes(long value) {
        return new StoreSettings(log, commitDelayNs, commitPackets, queue, value, peersEveryNs, retryMinNs, retryMaxNs);
    }
}
