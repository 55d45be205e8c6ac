package dev.starling.document;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.wire.StructWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Encoded updates that are held back as a whole. Each waits for one id, and is examined again when that has arrived. Merged updates can
 * also wait for each other, and are released together once nothing else is missing.
 */
final class HeldUpdates {
    private static final int ENTRY_WEIGHT = 250;
    private static final int CLIENT_WEIGHT = 100;

    private static final class Held {
        final Bytes update;
        final StructId awaited;
        final DeleteSet written;
        final Map<ClientStructs, Long> required;

        Held(Bytes update, StructId awaited, DecodedUpdate decoded) {
            this.update = update;
            this.awaited = awaited;
            written = decoded.written();
            required = decoded.requiredClocks();
        }

        long weight() {
            return ENTRY_WEIGHT + update.length() + written.weight() + (long) CLIENT_WEIGHT * required.size();
        }

        /** Visits the client and the first clock of each range of structs. */
        void forEachRange(BiConsumer<ClientStructs, Long> visitor) {
            for (ClientStructs client : written.clients()) {
                DeleteSet.ClockRanges ranges = written.of(client);
                for (int i = 0; i < ranges.size(); i++) {
                    visitor.accept(client, ranges.from(i));
                }
            }
        }
    }

    /** Held updates by an id. */
    private static final class Index {
        final Map<ClientStructs, NavigableMap<Long, Set<Held>>> byClient = new LinkedHashMap<>(0);

        void add(ClientStructs client, long clock, Held held) {
            byClient.computeIfAbsent(client, any -> new TreeMap<>())
                    .computeIfAbsent(clock, any -> new LinkedHashSet<>(2))
                    .add(held);
        }

        void remove(ClientStructs client, long clock, Held held) {
            NavigableMap<Long, Set<Held>> byClock = Objects.requireNonNull(byClient.get(client));
            byClock.computeIfPresent(clock, (any, all) -> all.remove(held) && all.isEmpty() ? null : all);
            if (byClock.isEmpty()) {
                byClient.remove(client);
            }
        }
    }

    /** A held update that continues a client's structs up to a clock. */
    private record Source(Held held, long until) {}

    private final Map<Bytes, Held> all = new LinkedHashMap<>(0);
    private final Index byDependency = new Index();
    private final Index byRangeStart = new Index();
    private long weight;

    /** Holds an update back, and returns it in format 1. */
    Bytes add(DecodedUpdate decoded, StructId missing, Transaction transaction) {
        Held held = new Held(Bytes.wrap(decoded.write(StructWriter.format1())), missing, decoded);
        insert(held);
        transaction.onRollback(() -> remove(held));
        return held.update;
    }

    private Bytes take(Held held, Transaction transaction) {
        remove(held);
        transaction.onRollback(() -> insert(held));
        return held.update;
    }

    private void insert(Held held) {
        if (all.putIfAbsent(held.update, held) != null) {
            return;
        }
        byDependency.add(held.awaited.client(), held.awaited.clock(), held);
        held.forEachRange((client, from) -> byRangeStart.add(client, from, held));
        weight += held.weight();
    }

    private void remove(Held held) {
        if (!all.remove(held.update, held)) {
            return;
        }
        byDependency.remove(held.awaited.client(), held.awaited.clock(), held);
        held.forEachRange((client, from) -> byRangeStart.remove(client, from, held));
        weight -= held.weight();
    }

    /** Removes and returns the updates whose awaited id has arrived, or else one that is merged from several which complete each other. */
    List<Bytes> takeReady(Transaction transaction) {
        if (isEmpty()) {
            return List.of();
        }
        List<Held> ready = new ArrayList<>();
        byDependency.byClient.forEach((client, byClock) ->
                byClock.headMap(client.nextClock()).values().forEach(ready::addAll));
        return ready.isEmpty()
                ? takeCycle(transaction)
                : ready.stream().map(held -> take(held, transaction)).toList();
    }

    private List<Bytes> takeCycle(Transaction transaction) {
        Set<Held> blocked = new HashSet<>();
        for (ClientStructs client : byRangeStart.byClient.keySet()) {
            Source first = source(client, client.nextClock());
            Set<Held> cycle = first == null ? Set.of() : complete(first.held, blocked);
            if (cycle.size() > 1) {
                return List.of(Bytes.wrap(CRDT.merge(cycle.stream()
                        .map(held -> take(held, transaction).backingArray())
                        .toList())));
            }
        }
        return List.of();
    }

    /**
     * Returns an update with all that it needs, or nothing if an id is missing. The search starts at each client's lowest missing clock,
     * so a long queue behind one gap costs nothing.
     *
     * @param blocked the updates that are known to need a missing id
     */
    private Set<Held> complete(Held first, Set<Held> blocked) {
        Set<Held> chosen = new LinkedHashSet<>(List.of(first));
        Deque<Held> path = new ArrayDeque<>(chosen);
        Map<ClientStructs, Long> reached = new HashMap<>();
        while (!path.isEmpty()) {
            ClientStructs lacking = lackingClient(path.getFirst(), reached);
            if (lacking == null) {
                path.pop();
                continue;
            }
            Source next = source(lacking, reached.getOrDefault(lacking, lacking.nextClock()));
            if (next == null || blocked.contains(next.held)) {
                blocked.addAll(path);
                return Set.of();
            }
            reached.put(lacking, next.until);
            if (chosen.add(next.held)) {
                path.push(next.held);
            }
        }
        return chosen;
    }

    private static @Nullable ClientStructs lackingClient(Held held, Map<ClientStructs, Long> reached) {
        for (Map.Entry<ClientStructs, Long> need : held.required.entrySet()) {
            if (need.getValue()
                    > reached.getOrDefault(need.getKey(), need.getKey().nextClock())) {
                return need.getKey();
            }
        }
        return null;
    }

    private @Nullable Source source(ClientStructs client, long clock) {
        NavigableMap<Long, Set<Held>> byClock = byRangeStart.byClient.get(client);
        if (byClock != null) {
            for (Set<Held> candidates :
                    byClock.headMap(clock, true).descendingMap().values()) {
                for (Held held : candidates) {
                    long until = held.written.of(client).endOfRange(clock);
                    if (until > clock) {
                        return new Source(held, until);
                    }
                }
            }
        }
        return null;
    }

    boolean contains(Bytes update) {
        return all.containsKey(update);
    }

    List<Bytes> all() {
        return List.copyOf(all.keySet());
    }

    long weight() {
        return weight;
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    void clear() {
        all.clear();
        byDependency.byClient.clear();
        byRangeStart.byClient.clear();
        weight = 0;
    }
}
