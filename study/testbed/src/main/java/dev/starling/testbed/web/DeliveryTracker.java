package dev.starling.testbed.web;

import dev.starling.internal.core.util.BoundedMap;
import dev.starling.testbed.observe.Observation;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks the delivery of published items. An item's recipients are the peers that were running at its publication.
 * Peers that join later are counted separately, and killed peers are no longer expected. It is not thread-safe.
 */
final class DeliveryTracker {
    private static final int SHOWN_MAX = 64;
    private static final int KEPT_MAX = 2048;
    /** On real sockets, a delivery can be observed before the publication. */
    private static final int EARLY_MAX = 64;

    /** One published item. */
    static final class Item {
        final String id;
        final int from;
        final String text;
        final long publishedNs;
        final DelayQuantiles delays = new DelayQuantiles();
        /** The recipients that have not received the item. */
        final BitSet waiting;

        /** The highest peer number at the time of publication. Later peers get higher numbers. */
        final int last;

        /** The number of running peers at the time of publication. */
        final int peers;

        int of;
        int later;
        boolean changed = true;

        Item(Observation.Published published, BitSet present) {
            id = published.item();
            from = published.peer();
            text = published.text();
            publishedNs = published.timeNs();
            last = present.length() - 1;
            peers = present.cardinality();
            waiting = (BitSet) present.clone();
            if (from >= 0) {
                waiting.clear(from);
            }
            of = waiting.cardinality();
        }
    }

    private final BitSet present = new BitSet();
    private final Map<Integer, Integer> missing = new TreeMap<>();
    private final LinkedHashMap<String, Item> items = new LinkedHashMap<>();
    private final LinkedHashMap<String, List<Observation.Delivered>> early = BoundedMap.fifo(EARLY_MAX);

    DeliveryTracker() {}

    /** Returns the most recent items, oldest first. */
    List<Item> latest() {
        return items.values().stream()
                .skip(Math.max(0, items.size() - SHOWN_MAX))
                .toList();
    }

    /** Returns the number of undelivered items for each peer that has any. */
    Map<Integer, Integer> missing() {
        return missing;
    }

    void joined(int peer) {
        present.set(peer);
    }

    void left(int peer) {
        if (peer < 0 || !present.get(peer)) {
            return;
        }
        present.clear(peer);
        missing.remove(peer);
        for (Item item : items.values()) {
            if (item.waiting.get(peer)) {
                item.waiting.clear(peer);
                item.of--;
                item.changed = true;
            }
        }
    }

    void published(Observation.Published published) {
        Item item = new Item(published, present);
        items.put(item.id, item);
        item.waiting.stream().forEach(peer -> missing.merge(peer, 1, Integer::sum));
        if (items.size() > KEPT_MAX) {
            // Deliveries of an evicted item can no longer be recorded, so stop counting it as missing.
            items.pollFirstEntry().getValue().waiting.stream().forEach(this::lacksOneLess);
        }
        List<Observation.Delivered> before = early.remove(item.id);
        if (before != null) {
            before.forEach(this::delivered);
        }
    }

    private void lacksOneLess(int peer) {
        missing.computeIfPresent(peer, (number, count) -> count == 1 ? null : count - 1);
    }

    void delivered(Observation.Delivered delivered) {
        Item item = items.get(delivered.item());
        int peer = delivered.peer();
        if (item == null) {
            early.computeIfAbsent(delivered.item(), id -> new ArrayList<>()).add(delivered);
        } else if (peer >= 0 && item.waiting.get(peer)) {
            item.waiting.clear(peer);
            item.delays.add(Math.max(0, delivered.timeNs() - item.publishedNs));
            item.changed = true;
            lacksOneLess(peer);
        } else if (peer != item.from) {
            item.later++;
            item.changed = true;
        }
    }
}
