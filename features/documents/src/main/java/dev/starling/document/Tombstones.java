package dev.starling.document;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.sync.AuthoredUpdates;
import dev.starling.internal.documents.sync.AuthoredUpdates.Update;
import dev.starling.internal.documents.wire.StructWriter;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns withdrawn updates into ones without an effect. An item that a valid one has as its origin, directly or not, stays as a deleted item.
 * All others only use up their clocks, because even a deleted item would displace the earlier value of a map's key.
 */
final class Tombstones {
    private final StructStore ids = new StructStore(0);
    private final IdentityHashMap<Update, List<Struct>> structs = new IdentityHashMap<>();
    private final Map<Long, NavigableMap<Long, Item>> items = new HashMap<>();
    private final Set<Item> needed = Collections.newSetFromMap(new IdentityHashMap<>());

    /** For each client, the first clock of its withdrawn updates that are not in {@link #items}. */
    private final Map<Long, Long> laterFrom = new HashMap<>();

    Tombstones(List<Update> history) {
        if (history.stream().noneMatch(Update::withdrawn)) {
            return;
        }
        Map<Long, Long> clocks = new HashMap<>();
        Deque<StructId> origins = new ArrayDeque<>();
        history.stream()
                .filter(update -> update.client() == AuthoredUpdates.SNAPSHOT)
                .flatMap(update -> decode(update).stream())
                .forEach(snapshot -> AuthorQueues.noteEnds(snapshot, clocks));
        for (Update update : history) {
            List<Struct> row = decode(update)
                    .filter(decoded ->
                            AuthorQueues.continues(decoded, update.client(), clocks.getOrDefault(update.client(), 0L)))
                    .map(Tombstones::structsOf)
                    .orElse(List.of());
            for (Struct struct : row) {
                clocks.put(update.client(), struct.end());
                if (struct instanceof Item item && update.withdrawn()) {
                    items.computeIfAbsent(update.client(), any -> new TreeMap<>())
                            .put(item.clock, item);
                } else if (struct instanceof Item item) {
                    origins.addAll(item.origins());
                }
            }
            if (update.withdrawn()) {
                structs.put(update, row);
            }
        }
        for (StructId id = origins.poll(); id != null; id = origins.poll()) {
            Item item = withdrawnAt(id);
            if (item != null && needed.add(item)) {
                origins.addAll(item.origins());
            }
        }
    }

    private Optional<DecodedUpdate> decode(Update update) {
        try {
            return Optional.of(DecodedUpdate.read(update.content().backingArray(), ids));
        } catch (MalformedUpdate invalid) {
            return Optional.empty();
        }
    }

    private static List<Struct> structsOf(DecodedUpdate update) {
        return update.structs().values().stream().flatMap(List::stream).toList();
    }

    private @Nullable Item withdrawnAt(StructId id) {
        Map.Entry<Long, Item> before = items.getOrDefault(id.client().id, Collections.emptyNavigableMap())
                .floorEntry(id.clock());
        return before != null && id.clock() < before.getValue().end() ? before.getValue() : null;
    }

    /** Returns the replacement for one of the withdrawn updates with which this object was created. */
    Update of(Update withdrawn) {
        return replacement(withdrawn, Objects.requireNonNull(structs.remove(withdrawn)));
    }

    /** Returns the replacement for a withdrawn update that has arrived since, on which nothing builds so far. */
    Update ofLater(Update withdrawn) {
        Optional<DecodedUpdate> decoded = decode(withdrawn);
        List<Struct> row = decoded.map(Tombstones::structsOf).orElse(List.of());
        if (row.isEmpty() || !AuthorQueues.continues(decoded.orElseThrow(), withdrawn.client(), row.getFirst().clock)) {
            return replacement(withdrawn, List.of());
        }
        laterFrom.merge(withdrawn.client(), row.getFirst().clock, Math::min);
        return replacement(withdrawn, row);
    }

    private Update replacement(Update withdrawn, List<Struct> original) {
        List<Struct> row = original.stream()
                .map(struct -> struct instanceof Item item && needed.contains(item)
                        ? item.slice(0, ItemContent.Deleted.of(item.length))
                        : new GcStruct(struct.client, struct.clock, struct.length))
                .toList();
        Map<ClientStructs, List<Struct>> byClient = row.isEmpty() ? Map.of() : Map.of(row.getFirst().client, row);
        byte[] content = new DecodedUpdate(byClient, new DeleteSet()).write(StructWriter.format1());
        return new Update(withdrawn.client(), Bytes.wrap(content), true);
    }

    /** Returns whether a further valid update has an origin that has not been kept as a deleted item. */
    boolean isMissingFor(Update valid) {
        return !(items.isEmpty() && laterFrom.isEmpty())
                && decode(valid).map(Tombstones::structsOf).orElse(List.of()).stream()
                        .anyMatch(struct -> struct instanceof Item item
                                && item.origins().stream().anyMatch(this::isMissing));
    }

    private boolean isMissing(StructId origin) {
        Item item = withdrawnAt(origin);
        return item != null
                ? !needed.contains(item)
                : origin.clock() >= laterFrom.getOrDefault(origin.client().id, Long.MAX_VALUE);
    }
}
