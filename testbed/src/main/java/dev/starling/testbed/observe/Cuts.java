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

/** Which peers may talk to each other. Safe for several threads: a change replaces all that was known. */
public final class Cuts {
    private record Pair(int low, int high) implements Comparable<Pair> {
        @Override
        public int compareTo(Pair other) {
            return low != other.low ? Integer.compare(low, other.low) : Integer.compare(high, other.high);
        }

        static Pair of(int one, int other) {
            return new Pair(Math.min(one, other), Math.max(one, other));
        }
    }

    /**
     * Cut links; the part of each peer that is in one, where all others form one more part, 0; and who is not linked in the
     * topology, which is no damage.
     */
    private record State(Set<Pair> pairs, Map<Integer, Integer> parts, Set<Pair> apart) {
        boolean whole() {
            return pairs.isEmpty() && parts.isEmpty() && apart.isEmpty();
        }

        int part(int peer) {
            return parts.getOrDefault(peer, 0);
        }
    }

    private static final State WHOLE = new State(Set.of(), Map.of(), Set.of());

    private volatile State state = WHOLE;

    /** Everybody may talk. */
    public Cuts() {}

    /** Whether nothing is cut. */
    public boolean none() {
        return state.whole();
    }

    /** Whether two peers may talk. */
    public boolean passes(int one, int other) {
        State now = state;
        return now.whole()
                || (!now.pairs.contains(Pair.of(one, other))
                        && !now.apart.contains(Pair.of(one, other))
                        && now.part(one) == now.part(other));
    }

    /** Whether a topology keeps two peers apart. */
    public boolean apart(int one, int other) {
        return state.apart.contains(Pair.of(one, other));
    }

    /**
     * There is another topology: no single link is cut any more, and who was linked and is not now may not talk, which is no cut that
     * anybody would heal.
     *
     * @param parted pairs that were linked; those whom earlier topologies have parted stay so
     * @param linked pairs that are to be linked
     */
    public synchronized void reshape(Stream<List<Integer>> parted, Stream<List<Integer>> linked) {
        Set<Pair> apart = new HashSet<>(state.apart);
        parted.forEach(two -> apart.add(Pair.of(two.getFirst(), two.getLast())));
        linked.forEach(two -> apart.remove(Pair.of(two.getFirst(), two.getLast())));
        state = new State(Set.of(), state.parts, apart);
    }

    /** These two may not talk any more. */
    public synchronized void cut(int one, int other) {
        Set<Pair> pairs = new HashSet<>(state.pairs);
        pairs.add(Pair.of(one, other));
        become(pairs, state.parts);
    }

    /** These two may talk again, as far as neither a partition nor the topology parts them. */
    public synchronized void heal(int one, int other) {
        Set<Pair> pairs = new HashSet<>(state.pairs);
        pairs.remove(Pair.of(one, other));
        become(pairs, state.parts);
    }

    /** Only peers of the same list may talk; all others, and the seeds, form one more. Replaces an earlier partition. */
    public synchronized void partition(List<List<Integer>> parts) {
        Map<Integer, Integer> byPeer = new HashMap<>();
        for (int part = 0; part < parts.size(); part++) {
            for (int peer : parts.get(part)) {
                byPeer.put(peer, part + 1);
            }
        }
        become(state.pairs, byPeer);
    }

    /** Single links pass again; a partition stays. */
    public synchronized void healLinks() {
        become(Set.of(), state.parts);
    }

    /** Everybody may talk again whom the topology links. */
    public synchronized void healAll() {
        become(Set.of(), Map.of());
    }

    /** A line for each pair, and one for the partition. */
    public List<String> describe() {
        State now = state;
        List<String> lines = new ArrayList<>();
        new TreeSet<>(now.pairs).forEach(pair -> lines.add("cut " + pair.low + " " + pair.high));
        if (!now.parts.isEmpty()) {
            SortedMap<Integer, SortedSet<Integer>> byPart = new TreeMap<>();
            now.parts.forEach((peer, part) ->
                    byPart.computeIfAbsent(part, each -> new TreeSet<>()).add(peer));
            lines.add("partition " + byPart.values().stream().map(Cuts::ranges).collect(Collectors.joining(" | ")));
        }
        return lines;
    }

    /** Such as {@code 0-4,7}. */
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

    private void become(Set<Pair> pairs, Map<Integer, Integer> parts) {
        state = new State(pairs, parts, state.apart);
    }
}
