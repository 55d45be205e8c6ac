package dev.starling.internal.spaces.feeds;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.ActLog;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Entry;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.acts.Roster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * The state of a space's compactions, which follows from a replica's acts and snapshots. It is immutable.
 *
 * <ol>
 *   <li>A compaction is <em>settled</em> once all the seats that it lists have witnessed it. Until then, it is <em>pending</em> if it is of
 *       the present epoch and not void.
 *   <li>The <em>applied</em> compactions are the largest set of settled ones that are not void, with all that those build on, of whose
 *       snapshots the replica holds each that none of them replaces.
 * </ol>
 */
public final class Compactions {
    private final Map<Bytes, Set<Bytes>> witnesses = new HashMap<>();
    private final List<Entry> settled = new ArrayList<>();
    private final List<Entry> pending = new ArrayList<>();
    private final List<Entry> applied;
    private final Map<Bytes, Position> snapshots = new LinkedHashMap<>();
    private final Set<Bytes> wanted = new HashSet<>();

    /** @param holds tells whether the replica has a snapshot's feed up to a position */
    Compactions(ActLog log, Roster roster, BiPredicate<Bytes, Position> holds) {
        for (Entry entry : roster.all(Body.Witness.class)) {
            Entry seen = log.get(((Body.Witness) entry.body()).act());
            if (seen.body() instanceof Body.Compact) {
                witnesses
                        .computeIfAbsent(seen.id(), any -> new HashSet<>())
                        .add(entry.act().seat().orElseThrow());
            }
        }
        List<Entry> all = roster.all(Body.Compact.class);
        for (Entry entry : all) {
            if (awaited(entry).isEmpty()) {
                settled.add(entry);
            } else if (bodyOf(entry).epoch().equals(roster.epoch()) && !roster.isVoid(entry)) {
                pending.add(entry);
            }
        }
        applied = CompleteSet.of(
                all, settled.stream().filter(entry -> !roster.isVoid(entry)).toList(), holds);
        Set<Bytes> replaced = replacedBy(applied);
        applied.forEach(entry -> snapshots.putAll(bodyOf(entry).snapshots()));
        snapshots.keySet().removeAll(replaced);
        for (List<Entry> some : List.of(applied, settled, pending)) {
            some.forEach(entry -> wanted.addAll(bodyOf(entry).snapshots().keySet()));
        }
        wanted.removeAll(replaced);
    }

    public static Body.Compact bodyOf(Entry compaction) {
        return (Body.Compact) compaction.body();
    }

    private static Set<Bytes> replacedBy(List<Entry> compactions) {
        Set<Bytes> replaced = new HashSet<>();
        compactions.forEach(entry -> replaced.addAll(bodyOf(entry).replaced()));
        return replaced;
    }

    /** Returns the seats that have yet to witness a compaction. */
    public Set<Bytes> awaited(Entry compaction) {
        Set<Bytes> seats = new TreeSet<>(bodyOf(compaction).witnesses());
        seats.removeAll(witnesses.getOrDefault(compaction.id(), Set.of()));
        return seats;
    }

    public List<Entry> settled() {
        return settled;
    }

    public List<Entry> pending() {
        return pending;
    }

    /** Returns the applied compactions, each after those that it builds on. */
    public List<Entry> applied() {
        return applied;
    }

    /** Returns the ids of the applied compactions on which no other builds. */
    public Set<Bytes> latest() {
        Set<Bytes> ids = new LinkedHashSet<>();
        for (Entry entry : applied) {
            ids.removeAll(bodyOf(entry).base());
            ids.add(entry.id());
        }
        return ids;
    }

    /** Returns the snapshots in effect, by the ids of their feeds. */
    public Map<Bytes, Position> snapshots() {
        return snapshots;
    }

    /** Returns whether the replica stores a snapshot. That of a void compaction may be the only copy of some commits. */
    boolean wants(Bytes snapshot) {
        return wanted.contains(snapshot);
    }

    /** Returns the longest cover of each feed. */
    Map<Bytes, Body.Cover> floors() {
        Map<Bytes, Body.Cover> floors = new LinkedHashMap<>();
        for (Entry entry : applied) {
            for (Body.Cover cover : bodyOf(entry).covers()) {
                floors.merge(
                        FeedHeader.of(cover).id(),
                        cover,
                        (one, other) -> one.end().compareTo(other.end()) >= 0 ? one : other);
            }
        }
        return floors;
    }
}
