package dev.starling.document;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Integrates the structs of an update in dependency order, and returns those whose dependencies are missing. */
final class Arrivals {
    private static final class Row {
        final List<Struct> structs;
        int next;

        Row(List<Struct> structs) {
            this.structs = structs;
        }

        @Nullable
        Struct take() {
            return next < structs.size() ? structs.get(next++) : null;
        }
    }

    private final Transaction transaction;
    private final Deque<Struct> needing = new ArrayDeque<>(0);
    private final TreeMap<Replica, Row> rows = new TreeMap<>(Store.HIGHEST_FIRST);
    private final Map<Replica, List<Struct>> left = new HashMap<>();
    /** The lowest missing clock of each client. */
    private final Map<Replica, Long> missing = new HashMap<>();

    private Arrivals(Transaction transaction, Map<Replica, List<Struct>> structs) {
        this.transaction = transaction;
        for (Map.Entry<Replica, List<Struct>> row : structs.entrySet()) {
            rows.put(row.getKey(), new Row(row.getValue()));
        }
    }

    /**
     * The structs that cannot be integrated yet.
     *
     * @param missing the lowest clock that is needed from each client
     */
    record Waiting(Map<Replica, List<Struct>> structs, Map<Replica, Long> missing) {}

    static Waiting integrate(Transaction transaction, Map<Replica, List<Struct>> structs) {
        Arrivals arrivals = new Arrivals(transaction, structs);
        while (!arrivals.rows.isEmpty()) {
            arrivals.integrate(arrivals.rows.firstKey());
        }
        return new Waiting(arrivals.left, arrivals.missing);
    }

    /** Integrates one client's structs, and the structs of other clients on which they depend. */
    private void integrate(Replica client) {
        Row own = Objects.requireNonNull(rows.get(client));
        Struct current = own.take();
        while (current != null) {
            current = step(current, own);
        }
        rows.remove(client);
    }

    /**
     * Integrates or defers one struct. Returns the next one to process, or null if the client's structs are finished or
     * blocked.
     */
    private @Nullable Struct step(Struct current, Row own) {
        Replica needed = current instanceof Skipped ? null : needed(current);
        if (needed != null) {
            needing.push(current);
            Struct first = needed == current.client ? null : take(needed);
            if (first == null) {
                missing.merge(needed, needed == current.client ? current.clock - 1 : needed.next(), Math::min);
                needing.forEach(this::leave);
                needing.clear();
            }
            return first;
        }
        long known = current.client.next() - current.clock;
        if (!(current instanceof Skipped) && known < current.length) {
            current.integrate(transaction, known);
        }
        return needing.isEmpty() ? own.take() : needing.pop();
    }

    /**
     * Returns the client whose structs must be integrated first, or null. That is the struct's own client if its clocks
     * have a gap.
     */
    private static @Nullable Replica needed(Struct struct) {
        if (struct.clock > struct.client.next()) {
            return struct.client;
        }
        return struct instanceof Item item && struct.end() > struct.client.next() ? item.missing() : null;
    }

    /** Takes a client's next struct, and removes its queue when it is exhausted. */
    private @Nullable Struct take(Replica client) {
        Row row = rows.get(client);
        Struct next = row == null ? null : row.take();
        if (next == null) {
            rows.remove(client);
        }
        return next;
    }

    /** Defers a struct and all later structs of its client. */
    private void leave(Struct struct) {
        List<Struct> waiting = left.computeIfAbsent(struct.client, any -> new ArrayList<>());
        waiting.add(struct);
        Row row = rows.remove(struct.client);
        if (row != null) {
            waiting.addAll(row.structs.subList(row.next, row.structs.size()));
        }
    }
}
