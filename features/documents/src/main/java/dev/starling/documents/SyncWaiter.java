package dev.starling.documents;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Pending;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A caller that waits for a complete exchange with any neighbour. {@link NeighbourSync} guards it. */
final class SyncWaiter {
    final Pending<Boolean> result;

    /** The number of the last exchange that began too early to count. */
    private final long after;

    private final boolean retries;
    private final Set<PeerId> excluded = new HashSet<>();
    private int turn;

    /** @param retries whether a neighbour is tried again after a failure, and whether new neighbours are awaited */
    SyncWaiter(Pending<Boolean> result, long after, boolean retries) {
        this.result = result;
        this.after = after;
        this.retries = retries;
    }

    /** Records the result of an exchange, and returns whether it ends the wait with success. */
    boolean onResult(long exchange, PeerId neighbour, SyncResult outcome) {
        if (exchange > after && (outcome == SyncResult.REFUSED || (outcome == SyncResult.FAILED && !retries))) {
            excluded.add(neighbour);
        }
        return exchange > after && outcome == SyncResult.COMPLETE;
    }

    boolean isHopeless(List<PeerId> neighbours) {
        return excluded.containsAll(neighbours) && !(retries && neighbours.isEmpty());
    }

    /** Returns the neighbours in turn, so that a dead one delays the caller only briefly. */
    Optional<PeerId> next(List<PeerId> neighbours) {
        List<PeerId> candidates =
                neighbours.stream().filter(peer -> !excluded.contains(peer)).toList();
        return candidates.isEmpty() ? Optional.empty() : Optional.of(candidates.get(turn++ % candidates.size()));
    }
}
