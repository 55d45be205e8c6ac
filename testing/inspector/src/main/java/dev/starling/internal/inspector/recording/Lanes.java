package dev.starling.internal.inspector.recording;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds the lane for a peer id, an SRP id or a name. Peers beyond the limits share one lane. */
final class Lanes {
    private static final int KEYS_MAX = 30_000;
    /** A peer in a public DHT meets thousands of others, which would hide the application's own. */
    private static final int UNOBSERVED_MAX = 32;

    private static final int ID_CHARACTERS = 6;

    private final Map<Object, Lane> byKey = new LinkedHashMap<>();
    private final Map<String, Lane> byLabel = new HashMap<>();
    private final Lane others = new Lane("other peers");
    private int unobserved;

    Lane observe(Peer peer, @Nullable String name) {
        if (byKey.size() >= KEYS_MAX && !byKey.containsKey(peer.peerId())) {
            return others;
        }
        Lane lane = byKey.computeIfAbsent(peer.peerId(), id -> new Lane(""));
        lane.peerId = peer.peerId().toString();
        if (name != null) {
            lane.name = Texts.name(name);
            lane.named = true;
        } else if (!lane.observed) {
            String label = Texts.name(peer.label());
            lane.name = byLabel.putIfAbsent(label, lane) == null ? label : label + " " + abbreviate(lane.peerId);
        }
        lane.observed = true;
        // Another peer may have met this one by its SRP id before it was registered.
        Lane bySrpId = byKey.computeIfAbsent(peer.srpId(), id -> lane);
        bySrpId.name = lane.name;
        bySrpId.observed = true;
        return lane;
    }

    Lane named(String name) {
        String key = Texts.name(name);
        return byKey.size() >= KEYS_MAX
                ? byKey.getOrDefault(key, others)
                : byKey.computeIfAbsent(key, unused -> new Lane(key));
    }

    Lane of(PeerId id) {
        return remote(id, id::toString);
    }

    Lane ofSrpId(Bytes id) {
        return remote(id, id::hex);
    }

    /** Returns the lane for peers that are unknown or beyond the limits. */
    Lane others() {
        return others;
    }

    List<Lane> observed() {
        return byKey.values().stream().filter(lane -> lane.observed).toList();
    }

    private Lane remote(Object key, Supplier<String> id) {
        Lane lane = byKey.get(key);
        if (lane == null && unobserved < UNOBSERVED_MAX) {
            unobserved++;
            lane = new Lane(abbreviate(id.get()));
            lane.peerId = id.get();
            byKey.put(key, lane);
        }
        return lane == null ? others : lane;
    }

    private static String abbreviate(String id) {
        return "…" + id.substring(Math.max(0, id.length() - ID_CHARACTERS));
    }
}
