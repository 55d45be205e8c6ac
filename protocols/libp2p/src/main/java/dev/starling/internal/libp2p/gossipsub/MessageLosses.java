package dev.starling.internal.libp2p.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.BoundedMap;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** The messages of joined topics that a limit has kept from the application, until the driver reports them. */
final class MessageLosses {
    /** Several neighbours send a copy of each message within a few heartbeats. */
    private static final int RECENT_MAX = 4096;

    private final Map<GossipCount, Map<String, Integer>> byReason = new EnumMap<>(GossipCount.class);
    /** The hashes of the latest ids. An id itself can be long, because the message's author has not been verified. */
    private final Map<Integer, Boolean> recent = BoundedMap.fifo(RECENT_MAX);

    void add(GossipCount reason, String topic, Bytes id) {
        if (recent.put(id.hashCode(), true) == null) {
            byReason.computeIfAbsent(reason, first -> new LinkedHashMap<>()).merge(topic, 1, Integer::sum);
        }
    }

    Map<String, Integer> take(GossipCount reason) {
        Map<String, Integer> taken = byReason.remove(reason);
        return taken == null ? Map.of() : taken;
    }

    void forget(String topic) {
        byReason.values().forEach(topics -> topics.remove(topic));
    }
}
