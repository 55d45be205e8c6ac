package dev.starling.internal.torrent.tracker;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.collections.ExpiringMap;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** A tracker's table of swarms and their peers. Not thread-safe. */
public final class TrackerTable {
    private static final int INTERVAL_SECONDS = 900;
    private static final int ALONE_SECONDS = 60;
    private static final int FEW = 5;
    private static final int FEW_SECONDS = 300;
    /** A peer expires after missing two announces. */
    private static final long PEER_LIFETIME_NS = 2L * INTERVAL_SECONDS * 1_000_000_000L + 60_000_000_000L;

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
    public Announce.Response announce(Announce request, IpAddress from, long nowNs, RandomGenerator random) {
        ExpiringMap<Bytes, Peer> swarm = swarms.get(request.infoHash(), nowNs);
        if (swarm == null) {
            if (request.event() == Announce.Event.STOPPED) {
                return new Announce.Response(INTERVAL_SECONDS, 0, 0, List.of());
            }
            swarm = new ExpiringMap<>(peersMax);
        }
        swarms.put(request.infoHash(), swarm, nowNs + PEER_LIFETIME_NS);
        swarm.expire(nowNs);
        // A peer id is not secret, so the key includes the address to prevent impersonation.
        Bytes key = Bytes.concat(request.peerId(), Bytes.wrap(from.toArray()));
        Endpoint own = new Endpoint(from, request.port());
        if (request.event() == Announce.Event.STOPPED) {
            swarm.remove(key, nowNs);
        } else {
            swarm.put(key, new Peer(own, request.left() == 0), nowNs + PEER_LIFETIME_NS);
        }
        // Each restart of a client leaves an entry with another peer id. It is not replaced, because it may also belong
        // to a second client behind the same NAT, but each endpoint is listed and counted once.
        Set<Endpoint> distinct = new LinkedHashSet<>();
        List<Endpoint> alike = new ArrayList<>();
        int[] complete = {0};
        swarm.forEach(nowNs, (id, peer) -> {
            complete[0] += peer.complete() ? 1 : 0;
            if (!id.equals(key)) {
                (request.left() == 0 && peer.complete() ? alike : distinct).add(peer.at());
            }
        });
        // Seeders are listed last for a seeder, but not omitted, because aria2 also reports left=0 for a magnet link.
        int first = distinct.size();
        distinct.addAll(alike);
        List<Endpoint> others = new ArrayList<>(distinct);
        int count = request.event() == Announce.Event.STOPPED ? 0 : Math.min(request.wanted(), others.size());
        for (int i = 0; i < count; i++) {
            int j = i + random.nextInt((i < first ? first : others.size()) - i);
            Endpoint one = others.get(i);
            others.set(i, others.get(j));
            others.set(j, one);
        }
        // A leecher in a small swarm gets a shorter interval, so that it finds new peers soon.
        int remote = distinct.size() - (distinct.contains(own) ? 1 : 0);
        int again = request.left() == 0 || remote >= FEW ? INTERVAL_SECONDS : remote == 0 ? ALONE_SECONDS : FEW_SECONDS;
        return new Announce.Response(again, complete[0], swarm.size() - complete[0], others.subList(0, count));
    }

    /** Returns the number of swarms. */
    public int swarms() {
        return swarms.size();
    }
}
