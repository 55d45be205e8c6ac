package dev.starling.document;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds held updates that wait only for each other, which merged updates can do.
 *
 * <p>A client's head is the held update with its next clock, and the client waits for the client whose id the head awaits. Each group of
 * updates that wait for each other contains a cycle of such clients, so a queue behind a gap needs no search. A search that begins at a
 * cycle collects all that the cycle needs. If something is missing, it continues from there when that arrives.
 */
final class HeldCycles {
    /** A held update that continues a client's structs up to a clock. */
    private record Source(HeldUpdate held, long until) {}

    /** An update of a search whose needs are being collected. */
    private static final class Step {
        final HeldUpdate held;
        int need;

        Step(HeldUpdate held) {
            this.held = held;
        }
    }

    private static final class Search {
        final HeldUpdate start;
        Set<HeldUpdate> chosen = Set.of();
        Deque<Step> path = new ArrayDeque<>(0);
        Map<ClientStructs, Long> reached = Map.of();

        Search(HeldUpdate start) {
            this.start = start;
        }
    }

    /** The sources of each client, by their first clock. They do not overlap, because the first update with an id remains its source. */
    private final Map<ClientStructs, NavigableMap<Long, Source>> sources = new HashMap<>(0);

    private final Map<ClientStructs, ClientStructs> waitsFor = new HashMap<>(0);
    private final Map<ClientStructs, Set<ClientStructs>> awaitedBy = new HashMap<>(0);

    /** The clients whose head may have changed, or may await another id. */
    private final SequencedSet<ClientStructs> changed = new LinkedHashSet<>(0);

    /** The unfinished searches, by the update at which they began. Each is either due, or waits for a client. */
    private final Map<HeldUpdate, Search> searches = new HashMap<>(0);

    private final Deque<Search> due = new ArrayDeque<>(0);
    private final Map<ClientStructs, List<Search>> waiting = new HashMap<>(0);

    private int updates;

    /** The number of updates that the unfinished searches have chosen. */
    private long chosenTotal;

    void add(HeldUpdate held) {
        updates++;
        for (ClientStructs client : held.written.clients()) {
            DeleteSet.ClockRanges ranges = held.written.of(client);
            NavigableMap<Long, Source> byClock = sources.computeIfAbsent(client, any -> new TreeMap<>());
            for (int i = 0; i < ranges.size(); i++) {
                fill(byClock, held, Math.max(ranges.from(i), client.nextClock()), ranges.until(i));
            }
            wake(client);
        }
        awaitsAnother(held);
    }

    /** Makes an update the source of the clocks in a range that have none. */
    private static void fill(NavigableMap<Long, Source> byClock, HeldUpdate held, long from, long until) {
        for (long clock = from; clock < until; ) {
            Source present = source(byClock, clock);
            if (present == null) {
                Long next = byClock.higherKey(clock);
                present = new Source(held, next == null ? until : Math.min(next, until));
                byClock.put(clock, present);
            }
            clock = present.until;
        }
    }

    /** Forgets an update that is about to be applied. */
    void remove(HeldUpdate held) {
        updates--;
        for (ClientStructs client : held.written.clients()) {
            DeleteSet.ClockRanges ranges = held.written.of(client);
            NavigableMap<Long, Source> byClock = sources.get(client);
            for (int i = 0; byClock != null && i < ranges.size(); i++) {
                byClock.subMap(ranges.from(i), ranges.until(i)).values().removeIf(source -> source.held == held);
            }
            if (byClock != null && byClock.isEmpty()) {
                sources.remove(client);
            }
        }
        Search search = searches.remove(held);
        if (search != null) {
            forgetProgress(search);
        }
    }

    void awaitsAnother(HeldUpdate held) {
        for (ClientStructs client : held.written.clients()) {
            if (held.written.contains(client, client.nextClock())) {
                changed.add(client);
            }
        }
    }

    void advanced(ClientStructs client) {
        changed.add(client);
        wake(client);
    }

    private void wake(ClientStructs client) {
        List<Search> woken = waiting.remove(client);
        if (woken != null) {
            due.addAll(woken);
        }
    }

    /** Returns several updates that can be applied together, or none. */
    List<HeldUpdate> findComplete() {
        while (!changed.isEmpty()) {
            examine(changed.removeFirst());
        }
        for (Search search = due.poll(); search != null; search = due.poll()) {
            if (searches.get(search.start) != search) {
                continue;
            }
            ClientStructs lacking = resume(search);
            if (lacking == null) {
                List<HeldUpdate> group =
                        search.chosen.stream().filter(held -> held.present).toList();
                searches.remove(search.start);
                forgetProgress(search);
                if (group.size() > 1) {
                    return group;
                }
                continue;
            }
            waiting.computeIfAbsent(lacking, any -> new ArrayList<>(1)).add(search);
            if (chosenTotal > 2L * updates) {
                // Searches can overlap, and their memory must stay in proportion to that of the updates.
                forgetProgress(search);
            }
        }
        return List.of();
    }

    /** Records for which client a client waits, and begins a search if that closes a cycle. */
    private void examine(ClientStructs client) {
        ClientStructs before = waitsFor.remove(client);
        if (before != null) {
            awaitedBy.computeIfPresent(before, (any, all) -> all.remove(client) && all.isEmpty() ? null : all);
        }
        Source head = source(sources.get(client), client.nextClock());
        StructId awaited = head == null ? null : head.held.awaited();
        if (head == null || awaited == null) {
            return;
        }
        waitsFor.put(client, awaited.client());
        awaitedBy
                .computeIfAbsent(awaited.client(), any -> new LinkedHashSet<>(2))
                .add(client);
        if (!searches.containsKey(head.held) && isOnCycle(client)) {
            Search search = new Search(head.held);
            searches.put(head.held, search);
            due.add(search);
        }
    }

    /** Walks in both directions by turns, so that joining two chains of clients costs only the length of the shorter one. */
    private boolean isOnCycle(ClientStructs client) {
        Deque<Iterator<ClientStructs>> behind = new ArrayDeque<>();
        behind.push(Collections.singleton(client).iterator());
        for (ClientStructs ahead = waitsFor.get(client); ahead != client; ahead = waitsFor.get(ahead)) {
            while (!behind.isEmpty() && !behind.getFirst().hasNext()) {
                behind.pop();
            }
            if (ahead == null || behind.isEmpty()) {
                return false;
            }
            behind.push(
                    awaitedBy.getOrDefault(behind.getFirst().next(), Set.of()).iterator());
        }
        return true;
    }

    /** Collects the sources of all needs. Returns a client that lacks one, or null if the search is complete. */
    private @Nullable ClientStructs resume(Search search) {
        if (search.chosen.isEmpty()) {
            search.chosen = new LinkedHashSet<>();
            search.reached = new HashMap<>();
            choose(search, search.start);
        }
        while (!search.path.isEmpty()) {
            Step step = search.path.getFirst();
            if (step.need == step.held.needs.size()) {
                search.path.pop();
                continue;
            }
            StructId need = step.held.needs.get(step.need);
            long reached = Math.max(need.client().nextClock(), search.reached.getOrDefault(need.client(), 0L));
            if (need.clock() < reached) {
                step.need++;
                continue;
            }
            Source next = source(sources.get(need.client()), reached);
            if (next == null) {
                return need.client();
            }
            search.reached.put(need.client(), next.until);
            choose(search, next.held);
        }
        return null;
    }

    private void choose(Search search, HeldUpdate held) {
        if (search.chosen.add(held)) {
            chosenTotal++;
            search.path.push(new Step(held));
        }
    }

    private void forgetProgress(Search search) {
        chosenTotal -= search.chosen.size();
        search.chosen = Set.of();
        search.path = new ArrayDeque<>(0);
        search.reached = Map.of();
    }

    private static @Nullable Source source(@Nullable NavigableMap<Long, Source> byClock, long clock) {
        Map.Entry<Long, Source> before = byClock == null ? null : byClock.floorEntry(clock);
        return before != null && clock < before.getValue().until ? before.getValue() : null;
    }
}
