package dev.starling.document;

import dev.starling.document.MalformedUpdate.DocumentFull;
import dev.starling.internal.documents.sync.AuthoredUpdates;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements {@link AuthoredUpdates} with one queue for each client. A queue is either ready, or waits for one id. */
final class AuthorQueues implements AuthoredUpdates {
    private final Document document;
    private final Tombstones tombstones;
    private final Map<Long, Deque<Update>> queues = new HashMap<>();
    private final Deque<Long> ready = new ArrayDeque<>();
    /** The waiting clients, by the client and the clock that they wait for. */
    private final Map<Long, NavigableMap<Long, List<Long>>> waiting = new HashMap<>();

    private final Deque<Update> snapshots = new ArrayDeque<>();
    /** The clock up to which the applied snapshots contain each client. */
    private final Map<Long, Long> contained = new HashMap<>();

    private @Nullable RuntimeException observerFailure;

    AuthorQueues(Document document, List<Update> history) {
        this.document = document;
        tombstones = new Tombstones(history);
        history.forEach(update -> enqueue(update.withdrawn() ? tombstones.of(update) : update));
    }

    @Override
    public boolean add(List<Update> updates) {
        boolean someWithdrawn = updates.stream().anyMatch(Update::withdrawn);
        updates.forEach(update -> enqueue(update.withdrawn() ? tombstones.ofLater(update) : update));
        // An earlier update that builds on a withdrawn one still waits for it.
        Stream<Update> affected = someWithdrawn ? queues.values().stream().flatMap(Deque::stream) : updates.stream();
        return affected.noneMatch(update -> !update.withdrawn() && tombstones.isMissingFor(update));
    }

    private void enqueue(Update update) {
        if (update.client() == SNAPSHOT) {
            snapshots.add(update);
            return;
        }
        Deque<Update> queue = queues.computeIfAbsent(update.client(), any -> new ArrayDeque<>());
        if (queue.isEmpty()) {
            ready.add(update.client());
        }
        queue.add(update);
    }

    @Override
    public void apply(Runnable onDropped) {
        observerFailure = null;
        for (; !snapshots.isEmpty(); snapshots.remove()) {
            if (attempt(snapshots.element()) == Outcome.DROPPED) {
                onDropped.run();
            }
        }
        // Snapshots and local edits may have supplied an id, the latter only to an author that has guessed it.
        List.copyOf(waiting.keySet()).forEach(this::release);
        while (!ready.isEmpty()) {
            long client = ready.element();
            Deque<Update> queue = Objects.requireNonNull(queues.get(client));
            Update next = queue.element();
            Outcome outcome = attempt(next);
            if (outcome != Outcome.WAITS) {
                queue.remove();
                release(client);
            }
            if (outcome == Outcome.WAITS || queue.isEmpty()) {
                ready.remove();
            }
            if (queue.isEmpty()) {
                queues.remove(client);
            }
            if (outcome == Outcome.DROPPED && !next.withdrawn()) {
                onDropped.run();
            }
        }
        if (observerFailure != null) {
            throw observerFailure;
        }
    }

    @Override
    public List<Update> waiting() {
        return queues.values().stream().map(Deque::element).toList();
    }

    private enum Outcome {
        APPLIED,
        DROPPED,
        WAITS
    }

    private Outcome attempt(Update update) {
        try {
            DecodedUpdate decoded = DecodedUpdate.read(update.content().backingArray(), document.store());
            if (update.client() == SNAPSHOT) {
                document.apply(decoded, update);
                noteEnds(decoded, contained);
                return Outcome.APPLIED;
            }
            if (!continues(
                    decoded,
                    update.client(),
                    document.store().of(update.client()).nextClock())) {
                return isInSnapshot(decoded, update.client()) ? Outcome.APPLIED : Outcome.DROPPED;
            }
            List<StructId> needs = decoded.missingDependencies();
            if (!needs.isEmpty()) {
                StructId missing = needs.getFirst();
                waiting.computeIfAbsent(missing.client().id, any -> new TreeMap<>())
                        .computeIfAbsent(missing.clock(), any -> new ArrayList<>(1))
                        .add(update.client());
                return Outcome.WAITS;
            }
            document.apply(decoded, update);
            return Outcome.APPLIED;
        } catch (DocumentFull full) {
            throw full;
        } catch (MalformedUpdate invalid) {
            return Outcome.DROPPED;
        } catch (RuntimeException fromObserver) {
            // Observers run after the transaction, so the update is in effect.
            observerFailure = observerFailure == null ? fromObserver : observerFailure;
            return Outcome.APPLIED;
        }
    }

    private boolean isInSnapshot(DecodedUpdate update, long client) {
        long end = contained.getOrDefault(client, 0L);
        return update.structs().values().stream()
                .flatMap(List::stream)
                .allMatch(struct -> struct.client.id == client && struct.end() <= end);
    }

    /** Raises each client's clock to the end of its structs in a snapshot. */
    static void noteEnds(DecodedUpdate snapshot, Map<Long, Long> clocks) {
        snapshot.structs().values().stream()
                .filter(row -> !row.isEmpty())
                .map(List::getLast)
                .forEach(last -> clocks.merge(last.client.id, last.end(), Math::max));
    }

    /** Returns whether an update inserts only under one client id, from a clock onwards and without a gap. */
    static boolean continues(DecodedUpdate update, long client, long clock) {
        long next = clock;
        for (List<Struct> row : update.structs().values()) {
            for (Struct struct : row) {
                if (struct.client.id != client || struct.clock != next || struct instanceof SkipStruct) {
                    return false;
                }
                next = struct.end();
            }
        }
        return true;
    }

    private void release(long client) {
        NavigableMap<Long, List<Long>> byClock = waiting.get(client);
        if (byClock != null) {
            Map<Long, List<Long>> arrived =
                    byClock.headMap(document.store().of(client).nextClock());
            arrived.values().forEach(ready::addAll);
            arrived.clear();
            if (byClock.isEmpty()) {
                waiting.remove(client);
            }
        }
    }
}
