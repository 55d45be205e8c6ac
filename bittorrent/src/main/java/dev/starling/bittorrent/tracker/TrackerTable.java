package dev.starling.bittorrent.tracker;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.tables.ExpiringMap;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** What a tracker keeps: who takes part in which swarm. Not safe from several threads. */
public final class TrackerTable {
    private static final int AGAIN_SECONDS = 900;
    private static final int ALONE_SECONDS = 60;
    private static final int FEW = 5;
    private static final int FEW_SECONDS = 300;
    /** Who has missed two announcements is gone. */
    private static final long KEPT_NS = 2L * AGAIN_SECONDS * 1_000_000_000L + 60_000_000_000L;

    private final int peersMax;
    private final ExpiringMap<Bytes, ExpiringMap<Bytes, Peer>> swarms;

    /**
     * A peer of a swarm.
     *
     * @param complete whether it has everything
     */
    private record Peer(Endpoint at, boolean complete) {}

    /**
     * An empty one.
     *
     * @param swarmsMax the one that has been asked about least lately makes room
     * @param peersMax of each swarm
     */
    public TrackerTable(int swarmsMax, int peersMax) {
        this.peersMax = peersMax;
        swarms = new ExpiringMap<>(swarmsMax);
    }

    /** Takes down who asks, and tells of others. */
    public Announce.Answer announce(Announce asked, IpAddress from, long nowNs, RandomGenerator random) {
        ExpiringMap<Bytes, Peer> swarm = swarms.get(asked.infoHash(), nowNs);
        if (swarm == null) {
            if (asked.event() == Announce.Event.STOPPED) {
                return new Announce.Answer(AGAIN_SECONDS, 0, 0, List.of());
            }
            swarm = new ExpiringMap<>(peersMax);
        }
        swarms.put(asked.infoHash(), swarm, nowNs + KEPT_NS);
        swarm.expire(nowNs);
        // An id is no secret: whoever has seen it must not speak for its owner.
        Bytes who = Bytes.concat(asked.peerId(), Bytes.wrap(from.toArray()));
        if (asked.event() == Announce.Event.STOPPED) {
            swarm.remove(who, nowNs);
        } else {
            swarm.put(who, new Peer(new Endpoint(from, asked.port()), asked.left() == 0), nowNs + KEPT_NS);
        }
        List<Endpoint> others = new ArrayList<>();
        List<Endpoint> alike = new ArrayList<>();
        int[] complete = {0};
        swarm.forEach(nowNs, (id, peer) -> {
            complete[0] += peer.complete() ? 1 : 0;
            if (!id.equals(who)) {
                (asked.left() == 0 && peer.complete() ? alike : others).add(peer.at());
            }
        });
        // Those who have everything have nothing for each other, but aria2 says of a magnet link, too, that nothing is
        // left.
        int first = others.size();
        others.addAll(alike);
        int count = asked.event() == Announce.Event.STOPPED ? 0 : Math.min(asked.wanted(), others.size());
        for (int i = 0; i < count; i++) {
            int j = i + random.nextInt((i < first ? first : others.size()) - i);
            Endpoint one = others.get(i);
            others.set(i, others.get(j));
            others.set(j, one);
        }
        // Who lacks something and hears of nobody, or of few, would wait long for those who have just come.
        int again = asked.left() == 0 || others.size() >= FEW
                ? AGAIN_SECONDS
                : others.isEmpty() ? ALONE_SECONDS : FEW_SECONDS;
        return new Announce.Answer(again, complete[0], swarm.size() - complete[0], others.subList(0, count));
    }

    /** How many swarms there are. */
    public int swarms() {
        return swarms.size();
    }
}
