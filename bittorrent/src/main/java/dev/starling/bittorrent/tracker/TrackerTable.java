package dev.starling.bittorrent.tracker;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.tables.ExpiringMap;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** A tracker's table of swarms and their peers. Not thread-safe. */
public final class TrackerTable {
    private static final int AGAIN_SECONDS = 900;
    private static final int ALONE_SECONDS = 60;
    private static final int FEW = 5;
    private static final int FEW_SECONDS = 300;
    /** A peer expires after missing two announces. */
    private static final long KEPT_NS = 2L * AGAIN_SECONDS * 1_000_000_000L + 60_000_000_000L;

    private final int peersMax;
    private final ExpiringMap<Bytes, ExpiringMap<Bytes, Peer>> swarms;

    /**
     * A peer of a swarm.
     *
     * @param complete whether it is a seeder
     */
    private record Peer(Endpoint at, boolean complete) {}

    /**
     * Creates an empty table.
     *
     * @param swarmsMax the number of swarms; the least recently announced one is evicted
     * @param peersMax the number of peers per swarm
     */
    public TrackerTable(int swarmsMax, int peersMax) {
        this.peersMax = peersMax;
        swarms = new ExpiringMap<>(swarmsMax);
    }

    /** Records an announce and returns other peers of the swarm. */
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
        // A peer id is not secret, so the key includes the address to prevent impersonation.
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
        // Seeders are listed last for a seeder, but not omitted, because aria2 also reports left=0 for a magnet link.
        int first = others.size();
        others.addAll(alike);
        int count = asked.event() == Announce.Event.STOPPED ? 0 : Math.min(asked.wanted(), others.size());
        for (int i = 0; i < count; i++) {
            int j = i + random.nextInt((i < first ? first : others.size()) - i);
            Endpoint one = others.get(i);
            others.set(i, others.get(j));
            others.set(j, one);
        }
        // A leecher in a small swarm gets a shorter interval, so that it finds new peers soon.
        int again = asked.left() == 0 || others.size() >= FEW
                ? AGAIN_SECONDS
                : others.isEmpty() ? ALONE_SECONDS : FEW_SECONDS;
        return new Announce.Answer(again, complete[0], swarm.size() - complete[0], others.subList(0, count));
    }

    /** Returns the number of swarms. */
    public int swarms() {
        return swarms.size();
    }
}
