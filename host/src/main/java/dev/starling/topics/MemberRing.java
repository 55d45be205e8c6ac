package dev.starling.topics;

import dev.starling.encoding.PeerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * The known members of one topic, on the ring of peer ids that starts and ends at this host. If each member is connected to the nearest
 * reachable one on both sides, the overlay is connected, which no number of arbitrary neighbours guarantees (ADR 78).
 */
final class MemberRing {
    private static final int CANDIDATES_MAX = 64;
    /** The nearest candidates on each side, which are never evicted. The others form a random sample. */
    private static final int NEAREST = 8;

    private final Comparator<PeerId> clockwise;
    private final TreeSet<PeerId> neighbours;
    /** The members that are not neighbours, clockwise. */
    private final List<PeerId> candidates = new ArrayList<>(0);

    MemberRing(PeerId self) {
        clockwise = Comparator.comparing((PeerId peer) -> peer.compareTo(self) < 0)
                .thenComparing(Comparator.naturalOrder());
        neighbours = new TreeSet<>(clockwise);
    }

    Set<PeerId> neighbours() {
        return Collections.unmodifiableSet(neighbours);
    }

    boolean isNeighbour(PeerId peer) {
        return neighbours.contains(peer);
    }

    /** Returns whether a neighbour is the nearest one on either side. */
    boolean isAdjacent(PeerId neighbour) {
        return !neighbours.isEmpty()
                && (neighbours.first().equals(neighbour) || neighbours.last().equals(neighbour));
    }

    void addNeighbour(PeerId peer) {
        removeCandidate(peer);
        neighbours.add(peer);
    }

    void removeNeighbour(PeerId peer) {
        neighbours.remove(peer);
    }

    /** Adds a member that is not a neighbour, and returns the candidate that was evicted for it, which may be the same. */
    Optional<PeerId> addCandidate(PeerId peer, RandomGenerator random) {
        int index = Collections.binarySearch(candidates, peer, clockwise);
        if (index < 0) {
            candidates.add(-index - 1, peer);
        }
        return candidates.size() <= CANDIDATES_MAX
                ? Optional.empty()
                : Optional.of(candidates.remove(random.nextInt(NEAREST, candidates.size() - NEAREST)));
    }

    void removeCandidate(PeerId peer) {
        int index = Collections.binarySearch(candidates, peer, clockwise);
        if (index >= 0) {
            candidates.remove(index);
        }
    }

    List<PeerId> candidates() {
        return List.copyOf(candidates);
    }

    /** Returns the candidates that precede the first neighbour clockwise, nearest first. */
    List<PeerId> gapAfter() {
        return candidates.stream()
                .takeWhile(peer -> neighbours.isEmpty() || clockwise.compare(peer, neighbours.first()) < 0)
                .toList();
    }

    /** Returns the candidates that precede the first neighbour counterclockwise, nearest first. */
    List<PeerId> gapBefore() {
        return candidates.reversed().stream()
                .takeWhile(peer -> neighbours.isEmpty() || clockwise.compare(peer, neighbours.last()) > 0)
                .toList();
    }
}
