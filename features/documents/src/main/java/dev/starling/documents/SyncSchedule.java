package dev.starling.documents;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.documents.sync.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a document synchronizes with which neighbour. It remembers the last state that each neighbour is known to have. If two
 * replicas differ, at least one has changed since then and starts an exchange, so an idle document needs none. Not thread-safe.
 */
final class SyncSchedule {
    /** The interval for verifying that neighbours have the changes, in case the topic has lost one. */
    private static final long ROUND_NS = 30 * SECOND;
    /** The time that an announced update may take to reach this peer's neighbours. */
    private static final long FETCH_NS = 16 * SECOND;

    private static final Backoff AFTER_FAILURE = Backoff.exponential(SECOND, ROUND_NS);
    private static final Backoff AFTER_REFUSAL = Backoff.exponential(ROUND_NS, 3600 * SECOND);

    private static final class Neighbour {
        /** The last state of this replica that the neighbour is known to have. */
        @Nullable
        Digest shared;

        boolean wanted = true;
        boolean running;
        int failures;
        int refusals;
        long notBeforeNs = Long.MIN_VALUE;
    }

    private final Map<PeerId, Neighbour> neighbours = new TreeMap<>();
    private final RetryTimer gap = new RetryTimer(ROUND_NS);
    private final RetryTimer fetching = new RetryTimer(ROUND_NS);
    private List<PeerId> listed = List.of();
    /** The neighbour that announced a long update. It is queried until the time in the next field. */
    private @Nullable PeerId fetchFrom;

    private long fetchUntilNs = Long.MIN_VALUE;
    private long roundNs = Env.NEVER;
    private @Nullable Digest atLastRound;

    /** Sets the current neighbours. Each new one needs an exchange. */
    void setNeighbours(List<PeerId> current) {
        if (!current.equals(listed)) {
            listed = current;
            neighbours.keySet().retainAll(Set.copyOf(current));
            current.forEach(peer -> neighbours.computeIfAbsent(peer, any -> new Neighbour()));
        }
    }

    /** Requests an exchange as soon as the neighbour's backoff allows it. */
    void request(PeerId peer) {
        Neighbour neighbour = neighbours.get(peer);
        if (neighbour != null) {
            neighbour.wanted = true;
        }
    }

    /** Requests an exchange in spite of the backoff, because the application waits for it. */
    void demand(PeerId peer) {
        Neighbour neighbour = neighbours.get(peer);
        if (neighbour != null) {
            neighbour.wanted = true;
            neighbour.notBeforeNs = Long.MIN_VALUE;
        }
    }

    /** Requests an exchange with each neighbour that is not known to have this state. */
    void requestAllWithout(Digest digest) {
        without(digest).forEach(this::request);
    }

    private List<PeerId> without(Digest digest) {
        List<PeerId> unverified = new ArrayList<>(0);
        neighbours.forEach((peer, neighbour) -> {
            if (!digest.equals(neighbour.shared)) {
                unverified.add(peer);
            }
        });
        return unverified;
    }

    /** A neighbour may forward an announcement before it has the update, so the request is repeated. */
    void onAnnouncement(PeerId via, long nowNs) {
        fetchFrom = via;
        fetchUntilNs = nowNs + FETCH_NS;
        fetching.isDue(false, nowNs);
        request(via);
    }

    void tick(long nowNs, Digest digest, boolean hasGap, RandomGenerator random) {
        if (fetching.isDue(nowNs < fetchUntilNs, nowNs) && fetchFrom != null) {
            request(fetchFrom);
        }
        if (gap.isDue(hasGap, nowNs)) {
            requestOne(listed, random);
        }
        if (roundNs == Env.NEVER) {
            roundNs = nowNs + ROUND_NS;
        } else if (nowNs >= roundNs) {
            roundNs = nowNs + ROUND_NS;
            // While updates are in flight, most comparisons would find a difference that the topic is about to remove.
            if (digest.equals(atLastRound)) {
                requestAllWithout(digest);
            } else {
                requestOne(without(digest), random);
            }
            atLastRound = digest;
        }
    }

    private void requestOne(List<PeerId> candidates, RandomGenerator random) {
        if (!candidates.isEmpty()) {
            request(candidates.get(random.nextInt(candidates.size())));
        }
    }

    /** Returns the neighbours whose exchange is due, and counts it as running until {@link #onEnded}. */
    List<PeerId> takeDue(long nowNs) {
        List<PeerId> due = new ArrayList<>(0);
        neighbours.forEach((peer, neighbour) -> {
            if (neighbour.wanted && !neighbour.running && nowNs >= neighbour.notBeforeNs) {
                neighbour.wanted = false;
                neighbour.running = true;
                due.add(peer);
            }
        });
        return due;
    }

    /** Records the end of an exchange that {@link #takeDue} has started. */
    void onEnded(PeerId peer) {
        Neighbour neighbour = neighbours.get(peer);
        if (neighbour != null) {
            neighbour.running = false;
        }
    }

    /** Records a complete exchange, whichever side has started it. */
    void onComplete(PeerId peer, Digest shared) {
        Neighbour neighbour = neighbours.get(peer);
        if (neighbour != null) {
            neighbour.shared = shared;
            neighbour.failures = 0;
            neighbour.refusals = 0;
            neighbour.notBeforeNs = Long.MIN_VALUE;
        }
    }

    /** Schedules the repetition of an incomplete exchange. */
    void onIncomplete(PeerId peer, SyncResult result, long nowNs) {
        Neighbour neighbour = neighbours.get(peer);
        if (neighbour == null) {
            return;
        }
        neighbour.wanted = true;
        switch (result) {
            case INTERRUPTED -> {
                neighbour.failures = 0;
                neighbour.notBeforeNs = nowNs;
            }
            case REFUSED -> neighbour.notBeforeNs = nowNs + AFTER_REFUSAL.delayNs(++neighbour.refusals);
            default ->
                neighbour.notBeforeNs =
                        Math.max(neighbour.notBeforeNs, nowNs + AFTER_FAILURE.delayNs(++neighbour.failures));
        }
    }
}
