package dev.starling.gossipsub;

import dev.starling.encoding.PeerId;
import dev.starling.tables.ExpiringMap;
import org.jspecify.annotations.Nullable;

/** Who is not to be in the mesh of a topic for a while; outlives connections. */
final class BackOffs {
    private static final int MOST = 20_000;

    private record Tie(String topic, PeerId peer) {}

    /** @param untilNs as the two sides have agreed; we wait for one heartbeat more, as their clocks differ */
    record BackOff(long sinceNs, long untilNs) {}

    private final ExpiringMap<Tie, BackOff> all = new ExpiringMap<>(MOST);
    private final long slackNs;

    BackOffs(long slackNs) {
        this.slackNs = slackNs;
    }

    /** Begins, or lasts longer; never shorter. */
    void begin(TopicState topic, Neighbour peer, long lifeNs, long nowNs) {
        Tie tie = new Tie(topic.name, peer.id);
        BackOff before = all.get(tie, nowNs);
        long untilNs = Math.max(nowNs + lifeNs, before == null ? 0 : before.untilNs);
        all.put(tie, new BackOff(nowNs, untilNs), untilNs + slackNs);
    }

    /** Null where there is none. */
    @Nullable
    BackOff of(TopicState topic, Neighbour peer, long nowNs) {
        return all.get(new Tie(topic.name, peer.id), nowNs);
    }

    void expire(long nowNs) {
        all.expire(nowNs);
    }
}
