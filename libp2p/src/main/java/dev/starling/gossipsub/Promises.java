package dev.starling.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks IWANT promises: a peer that advertises a message must deliver it on request (gossipsub-v1.1.md, "Spam
 * Protection Measures").
 */
final class Promises {
    private record Promise(Bytes id, Neighbour of) {}

    /** The deadline of each promise. All promises have the same timeout, so insertion order is deadline order. */
    private final Map<Promise, Long> due = new LinkedHashMap<>();

    private final Map<Bytes, List<Promise>> byId = new HashMap<>();

    void add(Bytes id, Neighbour of, long untilNs) {
        Promise promise = new Promise(id, of);
        if (due.putIfAbsent(promise, untilNs) == null) {
            byId.computeIfAbsent(id, one -> new ArrayList<>(1)).add(promise);
        }
    }

    boolean has(Bytes id) {
        return byId.containsKey(id);
    }

    /** Fulfils all promises for a message that has arrived, regardless of its sender. */
    void kept(Bytes id) {
        if (!byId.isEmpty()) {
            List<Promise> all = byId.remove(id);
            if (all != null) {
                all.forEach(due::remove);
            }
        }
    }

    /** Removes the expired promises and returns their peers, with one entry per broken promise. */
    List<Neighbour> broken(long nowNs) {
        List<Neighbour> found = new ArrayList<>(0);
        while (!due.isEmpty()) {
            Map.Entry<Promise, Long> first = due.entrySet().iterator().next();
            if (first.getValue() > nowNs) {
                break;
            }
            Promise promise = first.getKey();
            found.add(promise.of);
            remove(promise);
        }
        return found;
    }

    void gone(Neighbour peer) {
        due.keySet().stream().filter(promise -> promise.of == peer).toList().forEach(this::remove);
    }

    private void remove(Promise promise) {
        due.remove(promise);
        byId.computeIfPresent(promise.id, (id, all) -> {
            all.remove(promise);
            return all.isEmpty() ? null : all;
        });
    }

    long nextNs() {
        return due.isEmpty() ? Env.NEVER : due.values().iterator().next();
    }
}
