package dev.starling.internal.libp2p.gossipsub;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.collections.ExpiringMap;
import org.jspecify.annotations.Nullable;

/** The PRUNE backoffs: the peers that must stay out of a topic's mesh for some time. Entries outlive connections. */
final class PruneBackoffs {
    private static final int ENTRIES_MAX = 20_000;

    private record Key(String topic, PeerId peer) {}

    /**
     * One backoff period.
     *
     * @param untilNs the end that both peers have agreed on. We wait one more heartbeat before grafting, to allow for
     *     clock differences
     */
    record Backoff(long sinceNs, long untilNs) {}

    private final ExpiringMap<Key, Backoff> all = new ExpiringMap<>(ENTRIES_MAX);
    private final long slackNs;

    PruneBackoffs(long slackNs) {
        this.slackNs = slackNs;
    }

    /** Starts or extends a backoff. It never shortens one. */
    void begin(TopicState topic, GossipPeer peer, long durationNs, long nowNs) {
        Key key = new Key(topic.name, peer.id);
        Backoff before = all.get(key, nowNs);
        long untilNs = Math.max(nowNs + durationNs, before == null ? 0 : before.untilNs);
        all.put(key, new Backoff(nowNs, untilNs), untilNs + slackNs);
    }

    /** Returns the backoff of the peer in the topic, or null if it has no backoff. */
    @Nullable
    Backoff of(TopicState topic, GossipPeer peer, long nowNs) {
        return all.get(new Key(topic.name, peer.id), nowNs);
    }

    void expire(long nowNs) {
        all.expire(nowNs);
    }
}
