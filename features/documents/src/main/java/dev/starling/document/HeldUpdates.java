package dev.starling.document;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Encoded updates that are held back as a whole. Each waits for one id at a time, and is decoded again only when all that it needs has
 * arrived. Merged updates can also wait for each other, and are released together once nothing else is missing.
 */
final class HeldUpdates {
    private final Map<Bytes, HeldUpdate> all = new LinkedHashMap<>(0);
    private long weight;

    /** This may still contain updates that were released with a cycle. */
    private Waiters<HeldUpdate> waiters = new Waiters<>();

    private HeldCycles cycles = new HeldCycles();

    /** The clients that have advanced since the last {@link #takeReady}. */
    private final List<ClientStructs> advanced = new ArrayList<>(0);

    /** Whether a rollback has made the waiters and the cycles invalid. */
    private boolean rolledBack;

    /** Holds an update back, and returns it in format 1. */
    Bytes add(DecodedUpdate decoded, List<StructId> missing, Transaction transaction) {
        HeldUpdate held = new HeldUpdate(decoded, missing);
        if (insert(held)) {
            transaction.onRollback(() -> remove(held));
            transaction.onRollback(this::invalidate);
            waiters.add(missing.getFirst(), held);
            cycles.add(held);
        }
        return held.bytes;
    }

    private boolean insert(HeldUpdate held) {
        held.present = all.putIfAbsent(held.bytes, held) == null;
        weight += held.present ? held.weight() : 0;
        return held.present;
    }

    private void remove(HeldUpdate held) {
        held.present = false;
        weight -= all.remove(held.bytes, held) ? held.weight() : 0;
    }

    private void invalidate() {
        rolledBack = true;
    }

    /** Takes note that a client has more structs. */
    void advanced(ClientStructs client) {
        if (!isEmpty()) {
            advanced.add(client);
        }
    }

    /** Removes and returns the updates whose needs have arrived, or else one that is merged from several which complete each other. */
    List<Bytes> takeReady(Transaction transaction) {
        if (isEmpty()) {
            return List.of();
        }
        transaction.onRollback(this::invalidate);
        List<HeldUpdate> ready = new ArrayList<>();
        if (rolledBack) {
            reindex(ready);
        }
        for (ClientStructs client : advanced) {
            cycles.advanced(client);
            for (HeldUpdate held : waiters.takeArrived(client)) {
                if (held.present) {
                    await(held, ready);
                }
            }
        }
        advanced.clear();
        if (!ready.isEmpty()) {
            return take(ready, transaction);
        }
        List<Bytes> cycle = take(cycles.findComplete(), transaction);
        return cycle.isEmpty()
                ? cycle
                : List.of(Bytes.wrap(
                        CRDT.merge(cycle.stream().map(Bytes::backingArray).toList())));
    }

    private void await(HeldUpdate held, List<HeldUpdate> ready) {
        StructId awaited = held.awaited();
        if (awaited == null) {
            ready.add(held);
        } else {
            waiters.add(awaited, held);
            cycles.awaitsAnother(held);
        }
    }

    private void reindex(List<HeldUpdate> ready) {
        clearIndexes();
        for (HeldUpdate held : all.values()) {
            held.reset();
            cycles.add(held);
            await(held, ready);
        }
    }

    private List<Bytes> take(List<HeldUpdate> some, Transaction transaction) {
        List<Bytes> updates = new ArrayList<>(some.size());
        for (HeldUpdate held : some) {
            remove(held);
            cycles.remove(held);
            transaction.onRollback(() -> insert(held));
            updates.add(held.bytes);
        }
        if (isEmpty()) {
            clearIndexes();
        }
        return updates;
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
        weight = 0;
        clearIndexes();
    }

    private void clearIndexes() {
        waiters = new Waiters<>();
        cycles = new HeldCycles();
        advanced.clear();
        rolledBack = false;
    }
}
