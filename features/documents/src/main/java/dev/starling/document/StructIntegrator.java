package dev.starling.document;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Integrates the structs of an update in dependency order, and returns those whose dependencies are missing. */
final class StructIntegrator {
    private static final class StructQueue {
        final List<Struct> structs;
        int next;

        StructQueue(List<Struct> structs) {
            this.structs = structs;
        }

        @Nullable
        Struct take() {
            return next < structs.size() ? structs.get(next++) : null;
        }
    }

    private final Transaction transaction;
    private final Deque<Struct> blocked = new ArrayDeque<>(0);
    private final TreeMap<ClientStructs, StructQueue> queues = new TreeMap<>(StructStore.HIGHEST_FIRST);
    private final Map<ClientStructs, List<Struct>> deferred = new LinkedHashMap<>();

    private StructIntegrator(Transaction transaction, Map<ClientStructs, List<Struct>> structs) {
        this.transaction = transaction;
        for (Map.Entry<ClientStructs, List<Struct>> queue : structs.entrySet()) {
            queues.put(queue.getKey(), new StructQueue(queue.getValue()));
        }
    }

    /** Returns the structs that cannot be integrated yet. */
    static Map<ClientStructs, List<Struct>> integrate(
            Transaction transaction, Map<ClientStructs, List<Struct>> structs) {
        StructIntegrator arrivals = new StructIntegrator(transaction, structs);
        while (!arrivals.queues.isEmpty()) {
            arrivals.integrate(arrivals.queues.firstKey());
        }
        return arrivals.deferred;
    }

    /** Integrates one client's structs, and the structs of other clients on which they depend. */
    private void integrate(ClientStructs client) {
        StructQueue own = Objects.requireNonNull(queues.get(client));
        Struct current = own.take();
        while (current != null) {
            current = step(current, own);
        }
        queues.remove(client);
    }

    /**
     * Integrates or defers one struct. Returns the next one to process, or null if the client's structs are finished or
     * blocked.
     */
    private @Nullable Struct step(Struct current, StructQueue own) {
        ClientStructs needed = current instanceof SkipStruct ? null : dependency(current);
        if (needed != null) {
            blocked.push(current);
            Struct first = needed == current.client ? null : take(needed);
            if (first == null) {
                blocked.forEach(this::defer);
                blocked.clear();
            }
            return first;
        }
        long known = current.client.nextClock() - current.clock;
        if (!(current instanceof SkipStruct) && known < current.length) {
            current.integrate(transaction, known);
        }
        return blocked.isEmpty() ? own.take() : blocked.pop();
    }

    /**
     * Returns the client whose structs must be integrated first, or null. That is the struct's own client if its clocks
     * have a gap.
     */
    private static @Nullable ClientStructs dependency(Struct struct) {
        if (struct.clock > struct.client.nextClock()) {
            return struct.client;
        }
        StructId missing = struct instanceof Item item && struct.end() > struct.client.nextClock()
                ? item.missingDependency()
                : null;
        return missing == null ? null : missing.client();
    }

    /** Takes a client's next struct, and removes its queue when it is exhausted. */
    private @Nullable Struct take(ClientStructs client) {
        StructQueue queue = queues.get(client);
        Struct next = queue == null ? null : queue.take();
        if (next == null) {
            queues.remove(client);
        }
        return next;
    }

    /** Defers a struct and all later structs of its client. */
    private void defer(Struct struct) {
        List<Struct> waiting = deferred.computeIfAbsent(struct.client, any -> new ArrayList<>());
        waiting.add(struct);
        StructQueue queue = queues.remove(struct.client);
        if (queue != null) {
            waiting.addAll(queue.structs.subList(queue.next, queue.structs.size()));
        }
    }
}
