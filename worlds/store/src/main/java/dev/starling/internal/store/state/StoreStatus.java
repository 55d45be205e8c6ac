package dev.starling.internal.store.state;

/**
 * The status of a store after its last commit.
 *
 * @param writing false while the folder is not writable and the store runs in memory
 * @param packets the number of packets on disk
 * @param liveBytes the size of their records
 * @param diskBytes the size of all segments
 * @param evicted the packets evicted for lack of space
 * @param mismatched the packets dropped because their hash did not match
 * @param dropped the packets never written because a queue was full
 */
public record StoreStatus(
        boolean writing, int packets, long liveBytes, long diskBytes, long evicted, long mismatched, long dropped) {
    static final StoreStatus NEW = new StoreStatus(true, 0, 0, 0, 0, 0, 0);
}
