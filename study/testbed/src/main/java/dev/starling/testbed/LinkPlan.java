package dev.starling.testbed;

import dev.starling.testbed.observe.Cuts;
import dev.starling.testbed.observe.Edge;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentSkipListSet;

/** The links that a job's peers should have: those of the topology, and those of peers that were added later. */
final class LinkPlan {
    private final SortedSet<Edge> wanted = new ConcurrentSkipListSet<>();

    LinkPlan() {}

    /** Replaces the planned links. */
    void replaceWith(Collection<Edge> edges) {
        wanted.clear();
        wanted.addAll(edges);
    }

    void joined(int peer, Collection<Integer> neighbours) {
        neighbours.forEach(neighbour -> wanted.add(Edge.of(peer, neighbour)));
    }

    List<Edge> all() {
        return List.copyOf(wanted);
    }

    boolean wants(Edge edge) {
        return wanted.contains(edge);
    }

    void left(int peer) {
        wanted.removeIf(edge -> edge.low() == peer || edge.high() == peer);
    }

    /** Returns the planned links that are absent although they are not cut. */
    List<Edge> missing(Collection<Edge> present, Cuts cuts) {
        Set<Edge> there = new HashSet<>(present);
        return wanted.stream()
                .filter(edge -> !there.contains(edge) && cuts.passes(edge.low(), edge.high()))
                .toList();
    }
}
