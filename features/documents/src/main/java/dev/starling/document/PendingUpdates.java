package dev.starling.document;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Structs and deletions whose dependencies have not arrived. Readers do not see them, but they are forwarded to other
 * replicas. Only a client's first pending struct is ever examined, and only when the id that it waits for has arrived.
 */
final class PendingUpdates {
    /** The memory use of a deleted range in bytes. */
    private static final int RANGE_WEIGHT = 96;

    /** Each client's structs by their clocks. They do not overlap, although neighbours resend theirs in every synchronization. */
    private final Map<ClientStructs, NavigableMap<Long, Struct>> structs = new HashMap<>(0);

    /** The ends of each client's deleted ranges, by their first clocks. The ranges do not touch each other. */
    private final Map<ClientStructs, NavigableMap<Long, Long>> deletions = new HashMap<>(0);

    /** The id of another client for which each client's first struct has last waited. */
    private final Map<ClientStructs, StructId> awaited = new HashMap<>(0);

    private final Waiters<ClientStructs> waiters = new Waiters<>();
    private long weight;

    /** Adds structs. Their clients must then be {@linkplain #resume resumed}. */
    void add(ClientStructs client, List<Struct> row) {
        for (Struct struct : row) {
            if (!(struct instanceof SkipStruct) && struct.length > 0) {
                add(structs.computeIfAbsent(client, any -> new TreeMap<>()), struct);
            }
        }
    }

    /** Adds a struct. Where two overlap, the one that begins first is kept whole. */
    private void add(NavigableMap<Long, Struct> row, Struct struct) {
        long from = struct.clock;
        for (Map.Entry<Long, Struct> before = row.floorEntry(from);
                before != null && from < before.getValue().end();
                before = row.floorEntry(from)) {
            from = before.getValue().end();
            if (from >= struct.end()) {
                return;
            }
        }
        for (Map.Entry<Long, Struct> later = row.higherEntry(from);
                later != null && later.getKey() < struct.end();
                later = row.higherEntry(from)) {
            Struct covered = later.getValue();
            row.remove(later.getKey());
            weight -= covered.weight();
            put(row, covered, struct.end());
        }
        put(row, struct, from);
    }

    /** Puts the part of a struct from a clock onwards, if it has one. */
    private void put(NavigableMap<Long, Struct> row, Struct struct, long from) {
        if (from < struct.end()) {
            Struct part = from > struct.clock ? struct.without(from - struct.clock) : struct;
            row.put(part.clock, part);
            weight += part.weight();
        }
    }

    void addDeletion(ClientStructs client, long from, long until) {
        NavigableMap<Long, Long> ranges = deletions.computeIfAbsent(client, any -> new TreeMap<>());
        long first = from;
        long end = until;
        for (Map.Entry<Long, Long> other = ranges.floorEntry(end);
                other != null && other.getValue() >= first;
                other = ranges.floorEntry(end)) {
            first = Math.min(first, other.getKey());
            end = Math.max(end, other.getValue());
            ranges.remove(other.getKey());
            weight -= RANGE_WEIGHT;
        }
        ranges.put(first, end);
        weight += RANGE_WEIGHT;
    }

    /** Integrates the structs that have waited for a client, and that client's own, as far as possible. */
    void resume(ClientStructs client, Transaction transaction) {
        if (!structs.isEmpty()) {
            integrate(client, transaction);
            waiters.takeArrived(client).forEach(waiter -> integrate(waiter, transaction));
        }
    }

    private void integrate(ClientStructs client, Transaction transaction) {
        NavigableMap<Long, Struct> row = structs.get(client);
        while (row != null && !row.isEmpty()) {
            Struct first = row.firstEntry().getValue();
            if (first.clock > client.nextClock()) {
                return;
            }
            StructId missing =
                    first instanceof Item item && item.end() > client.nextClock() ? item.missingDependency() : null;
            if (missing != null) {
                if (!missing.equals(awaited.put(client, missing))) {
                    waiters.add(missing, client);
                }
                return;
            }
            row.pollFirstEntry();
            weight -= first.weight();
            if (first.end() > client.nextClock()) {
                first.integrate(transaction, client.nextClock() - first.clock);
            }
        }
        structs.remove(client);
        awaited.remove(client);
        if (structs.isEmpty()) {
            waiters.clear();
        }
    }

    /** Removes and returns the deleted ranges of a client that begin at a known clock, or null if it has no pending deletions. */
    @Nullable
    DeleteSet takeDeletions(ClientStructs client) {
        NavigableMap<Long, Long> ranges = deletions.isEmpty() ? null : deletions.get(client);
        if (ranges == null) {
            return null;
        }
        DeleteSet known = new DeleteSet();
        while (!ranges.isEmpty() && ranges.firstKey() < client.nextClock()) {
            Map.Entry<Long, Long> range = ranges.pollFirstEntry();
            known.add(client, range.getKey(), range.getValue() - range.getKey());
            weight -= RANGE_WEIGHT;
        }
        if (ranges.isEmpty()) {
            deletions.remove(client);
        }
        return known;
    }

    /** Returns the approximate memory use in bytes. */
    long weight() {
        return weight + (long) Struct.WEIGHT * deletions.size();
    }

    /** Returns a copy of the lists of structs. */
    Map<ClientStructs, List<Struct>> structs() {
        Map<ClientStructs, List<Struct>> all = new HashMap<>();
        structs.forEach((client, row) -> all.put(client, new ArrayList<>(row.values())));
        return all;
    }

    /** Returns a copy of the deletions. */
    DeleteSet deletions() {
        DeleteSet all = new DeleteSet();
        deletions.forEach((client, ranges) -> ranges.forEach((from, until) -> all.add(client, from, until - from)));
        return all;
    }

    boolean isEmpty() {
        return structs.isEmpty() && deletions.isEmpty();
    }

    void clear() {
        structs.clear();
        deletions.clear();
        awaited.clear();
        waiters.clear();
        weight = 0;
    }
}
