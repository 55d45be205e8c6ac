package dev.starling.testbed.observe;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cuts and partitions that determine which peers can communicate. It is thread-safe: each change replaces an
 * immutable state.
 */
public final class Cuts {
    /**
     * The cut links; the part number of each partitioned peer, with all other peers in part 0; and the pairs that a
     * topology change has unlinked, which do not count as faults.
     */
    private record State(Set<Edge> pairs, Map<Integer, Integer> parts, Set<Edge> apart) {
        boolean whole() {
            return pairs.isEmpty() && parts.isEmpty() && apart.isEmpty();
        }

        int part(int peer) {
            return parts.getOrDefault(peer, 0);
        }
    }

    private static final State WHOLE = new State(Set.of(), Map.of(), Set.of());

    private volatile State state = WHOLE;

    /** Creates a state in which all peers can communicate. */
    public Cuts() {}

    /** Returns whether nothing is cut. */
    public boolean none() {
        return state.whole();
    }

    /** Returns whether two peers can communicate. */
    public boolean passes(int one, int other) {
        State now = state;
        return now.whole()
                || (!now.pairs.contains(Edge.of(one, other))
                        && !now.apart.contains(Edge.of(one, other))
                        && now.part(one) == now.part(other));
    }

    /** Returns whether a topology change has unlinked two peers. */
    public boolean apart(int one, int other) {
        return state.apart.contains(Edge.of(one, other));
    }

    /**
     * Applies a new topology. It clears all single cuts and blocks the pairs that are no longer linked; healing does
     * not unblock them.
     *
     * @param parted the pairs that were linked; pairs that earlier topologies unlinked stay blocked
     * @param linked the pairs that the new topology links
     */
    public synchronized void reshape(Stream<List<Integer>> parted, Stream<List<Integer>> linked) {
        Set<Edge> apart = new HashSet<>(state.apart);
        parted.forEach(two -> apart.add(Edge.of(two.getFirst(), two.getLast())));
        linked.forEach(two -> apart.remove(Edge.of(two.getFirst(), two.getLast())));
        state = new State(Set.of(), state.parts, apart);
    }

    /** Blocks the traffic between two peers. */
    public synchronized void cut(int one, int other) {
        Set<Edge> pairs = new HashSet<>(state.pairs);
        pairs.add(Edge.of(one, other));
        become(pairs, state.parts);
    }

    /** Removes the cut between two peers. A partition or the topology may still separate them. */
    public synchronized void heal(int one, int other) {
        Set<Edge> pairs = new HashSet<>(state.pairs);
        pairs.remove(Edge.of(one, other));
        become(pairs, state.parts);
    }

    /**
     * Replaces the partition. Only peers in the same list can communicate; the unlisted peers and the bootstrap nodes
     * form one more part.
     */
    public synchronized void partition(List<List<Integer>> parts) {
        Map<Integer, Integer> byPeer = new HashMap<>();
        for (int part = 0; part < parts.size(); part++) {
            for (int peer : parts.get(part)) {
                byPeer.put(peer, part + 1);
            }
        }
        become(state.pairs, byPeer);
    }

    /** Removes all single cuts, but not the partition. */
    public synchronized void healLinks() {
        become(Set.of(), state.parts);
    }

    /** Removes all cuts and the partition. */
    public synchronized void healAll() {
        become(Set.of(), Map.of());
    }

    /** Returns a line for each cut, and one for the partition. */
    public List<String> describe() {
        State now = state;
        List<String> lines = new ArrayList<>();
        new TreeSet<>(now.pairs).forEach(pair -> lines.add("cut " + pair.low() + " " + pair.high()));
        if (!now.parts.isEmpty()) {
            SortedMap<Integer, SortedSet<Integer>> byPart = new TreeMap<>();
            now.parts.forEach((peer, part) ->
                    byPart.computeIfAbsent(part, each -> new TreeSet<>()).add(peer));
            lines.add("partition " + byPart.values().stream().map(Cuts::ranges).collect(Collectors.joining(" | ")));
        }
        return lines;
    }

    /** Formats peers as ranges, such as {@code 0-4,7}. */
    private static String ranges(SortedSet<Integer> peers) {
        StringBuilder text = new StringBuilder();
        int first = -2;
        int last = -2;
        for (int peer : peers) {
            if (peer != last + 1) {
                text.append(last > first ? "-" + last : "")
                        .append(text.isEmpty() ? "" : ",")
                        .append(peer);
                first = peer;
            }
            last = peer;
        }
        return text.append(last > first ? "-" + last : "").toString();
    }

    private void become(Set<Edge> pairs, Map<Integer, Integer> parts) {
        state = new State(pairs, parts, state.apart);
    }
}
