package dev.starling.internal.libp2p.gossipsub;

import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks IWANT promises: a peer that advertises a message must deliver it on request (gossipsub-v1.1.md, "Spam
 * Protection Measures").
 */
final class IWantPromises {
    private record Promise(Bytes id, GossipPeer promiser) {}

    /** The deadline of each promise. All promises have the same timeout, so insertion order is deadline order. */
    private final Map<Promise, Long> deadlines = new LinkedHashMap<>();

    private final Map<Bytes, List<Promise>> byId = new HashMap<>();

    void add(Bytes id, GossipPeer promiser, long untilNs) {
        Promise promise = new Promise(id, promiser);
        if (deadlines.putIfAbsent(promise, untilNs) == null) {
            byId.computeIfAbsent(id, one -> new ArrayList<>(1)).add(promise);
        }
    }

    boolean has(Bytes id) {
        return byId.containsKey(id);
    }

    /** Fulfils all promises for a message that has arrived, regardless of its sender. */
    void fulfil(Bytes id) {
        if (!byId.isEmpty()) {
            List<Promise> all = byId.remove(id);
            if (all != null) {
                all.forEach(deadlines::remove);
            }
        }
    }

    /** Removes the expired promises and returns their peers, with one entry per broken promise. */
    List<GossipPeer> takeBroken(long nowNs) {
        List<GossipPeer> found = new ArrayList<>(0);
        while (!deadlines.isEmpty()) {
            Map.Entry<Promise, Long> first = deadlines.entrySet().iterator().next();
            if (first.getValue() > nowNs) {
                break;
            }
            Promise promise = first.getKey();
            found.add(promise.promiser);
            remove(promise);
        }
        return found;
    }

    void removePeer(GossipPeer peer) {
        deadlines.keySet().stream()
                .filter(promise -> promise.promiser == peer)
                .toList()
                .forEach(this::remove);
    }

    private void remove(Promise promise) {
        deadlines.remove(promise);
        byId.computeIfPresent(promise.id, (id, all) -> {
            all.remove(promise);
            return all.isEmpty() ? null : all;
        });
    }
}
