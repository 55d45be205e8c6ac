package dev.starling.internal.spaces.feeds;

import static dev.starling.internal.spaces.feeds.Compactions.bodyOf;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.Entry;
import dev.starling.internal.spaces.acts.Position;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/** Finds the compactions that a replica can apply, in linear time. It starts with all, and removes those that lack a snapshot or a reason. */
final class CompleteSet {
    private final Map<Bytes, Entry> remaining = new LinkedHashMap<>();
    private final Set<Bytes> roots = new HashSet<>();
    /** The remaining compactions that build on each one. */
    private final Map<Bytes, Set<Bytes>> successors = new HashMap<>();
    /** The number of remaining compactions that replace each snapshot. */
    private final Map<Bytes, Integer> replacers = new HashMap<>();
    /** The compactions that name each snapshot which the replica lacks. */
    private final Map<Bytes, List<Bytes>> missing = new HashMap<>();

    private final Deque<Bytes> doomed = new ArrayDeque<>();

    private CompleteSet() {}

    /** Returns the largest complete set of some roots and all that those build on, in the order of {@code all}. */
    static List<Entry> of(List<Entry> all, List<Entry> roots, BiPredicate<Bytes, Position> holds) {
        CompleteSet set = new CompleteSet();
        roots.forEach(root -> set.roots.add(root.id()));
        all.forEach(entry -> set.add(entry, holds));
        all.forEach(entry -> set.checkReason(entry.id()));
        set.missing.keySet().forEach(set::checkSnapshot);
        for (Bytes id = set.doomed.poll(); id != null; id = set.doomed.poll()) {
            set.remove(id);
        }
        return List.copyOf(set.remaining.values());
    }

    private void add(Entry entry, BiPredicate<Bytes, Position> holds) {
        remaining.put(entry.id(), entry);
        bodyOf(entry).base().forEach(base -> successorsOf(base).add(entry.id()));
        bodyOf(entry).replaced().forEach(snapshot -> replacers.merge(snapshot, 1, Integer::sum));
        bodyOf(entry).snapshots().forEach((snapshot, end) -> {
            if (!holds.test(snapshot, end)) {
                missing.computeIfAbsent(snapshot, any -> new ArrayList<>(1)).add(entry.id());
            }
        });
    }

    private Set<Bytes> successorsOf(Bytes id) {
        return successors.computeIfAbsent(id, any -> new HashSet<>());
    }

    private void checkReason(Bytes id) {
        if (!roots.contains(id) && successorsOf(id).isEmpty()) {
            doomed.add(id);
        }
    }

    private void checkSnapshot(Bytes snapshot) {
        if (replacers.getOrDefault(snapshot, 0) == 0) {
            doomed.addAll(missing.getOrDefault(snapshot, List.of()));
        }
    }

    private void remove(Bytes id) {
        Entry entry = remaining.remove(id);
        if (entry == null) {
            return;
        }
        doomed.addAll(successorsOf(id));
        for (Bytes base : bodyOf(entry).base()) {
            successorsOf(base).remove(id);
            checkReason(base);
        }
        for (Bytes snapshot : bodyOf(entry).replaced()) {
            replacers.merge(snapshot, -1, Integer::sum);
            checkSnapshot(snapshot);
        }
    }
}
