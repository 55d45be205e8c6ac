package dev.starling.gossipsub;

import dev.starling.encoding.PeerId;
import dev.starling.tables.ExpiringMap;
import org.jspecify.annotations.Nullable;

/** The PRUNE backoffs: the peers that must stay out of a topic's mesh for some time. Entries outlive connections. */
final class BackOffs {
    private static final int MOST = 20_000;

    private record Tie(String topic, PeerId peer) {}

    /**
     * One backoff period.
     *
     * @param untilNs the end that both peers have agreed on. We wait one more heartbeat before grafting, to allow for
     *     clock differences
     */
    record BackOff(long sinceNs, long untilNs) {}

    private final ExpiringMap<Tie, BackOff> all = new ExpiringMap<>(MOST);
    private final long slackNs;

    BackOffs(long slackNs) {
        this.slackNs = slackNs;
    }

    /** Starts or extends a backoff. It never shortens one. */
    void begin(TopicState topic, Neighbour peer, long lifeNs, long nowNs) {
        Tie tie = new Tie(topic.name, peer.id);
        BackOff before = all.get(tie, nowNs);
        long untilNs = Math.max(nowNs + lifeNs, before == null ? 0 : before.untilNs);
        all.put(tie, new BackOff(nowNs, untilNs), untilNs + slackNs);
    }

    /** Returns the backoff of the peer in the topic, or null if it has no backoff. */
    @Nullable
    BackOff of(TopicState topic, Neighbour peer, long nowNs) {
        return all.get(new Tie(topic.name, peer.id), nowNs);
    }

    void expire(long nowNs) {
        all.expire(nowNs);
    }
}
