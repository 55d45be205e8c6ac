package dev.starling.documents;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.core.Env;
import dev.starling.document.MalformedUpdate;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks updates that arrived by synchronization but were not seen in the topic. Usually they are still in flight
 * there. If they were written during a partition, other peers lack them too, so after a short delay the neighbours are
 * compared with this replica, and those do the same. Publishing them instead would make each of a thousand peers send its
 * catch-up to all others. The document's lock guards this class.
 */
final class UnannouncedUpdates {
    private static final long DELAY_NS = 2_000_000_000L;
    private static final int SEEN_BYTES_MAX = 1 << 20;

    private final List<byte[]> fetched = new ArrayList<>();
    private final List<byte[]> seenInTopic = new ArrayList<>();
    private long fetchedBytes;
    private int seenBytes;
    private long dueNs = Env.NEVER;

    void onFetched(byte[] update, long nowNs) {
        dueNs = Math.min(dueNs, nowNs + DELAY_NS);
        fetchedBytes += update.length;
        if (fetchedBytes <= SEEN_BYTES_MAX) {
            fetched.add(update);
        }
    }

    /** Records an update that arrived in the topic. */
    void onTopicUpdate(byte[] update) {
        if (!fetched.isEmpty() && seenBytes < SEEN_BYTES_MAX) {
            seenInTopic.add(update);
            seenBytes += update.length;
        }
    }

    /** Returns whether the neighbours should be compared now. */
    boolean isDue(long nowNs) {
        if (nowNs < dueNs) {
            return false;
        }
        try {
            return fetchedBytes > SEEN_BYTES_MAX || !CRDT.isContainedIn(CRDT.merge(List.copyOf(fetched)), seenInTopic);
        } catch (MalformedUpdate tooLong) {
            return true;
        } finally {
            fetched.clear();
            seenInTopic.clear();
            fetchedBytes = 0;
            seenBytes = 0;
            dueNs = Env.NEVER;
        }
    }
}
