package dev.starling.documents;

import static dev.starling.util.Nanos.SECOND;

import dev.starling.encoding.PeerId;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Decides when a document synchronizes with which neighbour. Guarded by the document's lock. */
final class SyncSchedule {
    /** The interval for synchronizing with a random neighbour, in case an update was lost. */
    private static final long SYNC_INTERVAL_NS = 30 * SECOND;
    /** The time that an announced update may take to reach this peer's neighbours. */
    private static final long FETCH_NS = 16 * SECOND;

    private final RetryTimer gap = new RetryTimer(SYNC_INTERVAL_NS);
    private final RetryTimer fetching = new RetryTimer(SYNC_INTERVAL_NS);
    /** The neighbour that announced a long update. It is queried until the time in the next field. */
    private @Nullable PeerId fetchFrom;

    private long fetchUntilNs = Long.MIN_VALUE;
    private long compareNs;

    /** A neighbour may forward an announcement before it has the update, so the request is repeated. */
    void onAnnouncement(PeerId via, long nowNs) {
        fetchFrom = via;
        fetchUntilNs = nowNs + FETCH_NS;
        fetching.isDue(false, nowNs);
    }

    /** Passes the neighbours that are due to {@code sync}. */
    void tick(long nowNs, boolean hasGap, List<PeerId> neighbours, HashRandom random, Consumer<PeerId> sync) {
        if (fetching.isDue(nowNs < fetchUntilNs, nowNs) && fetchFrom != null) {
            sync.accept(fetchFrom);
        }
        boolean lacking = gap.isDue(hasGap, nowNs);
        if (!neighbours.isEmpty() && (lacking || nowNs >= compareNs)) {
            compareNs = nowNs + SYNC_INTERVAL_NS;
            sync.accept(neighbours.get(random.nextInt(neighbours.size())));
        }
    }
}
