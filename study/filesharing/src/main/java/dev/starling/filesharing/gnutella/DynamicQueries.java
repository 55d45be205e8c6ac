package dev.starling.filesharing.gnutella;

import dev.starling.core.Env;
import dev.starling.filesharing.gnutella.GnutellaMessage.Query;
import dev.starling.internal.core.overlay.OverlayOutput;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Dynamic querying, for queries that an ultrapeer originates for itself or for a leaf. The ultrapeer probes a few
 * neighbours, then queries the others one by one until it has enough results. A search for a popular file thus causes
 * little traffic, while a search for a rare file reaches the whole network.
 */
final class DynamicQueries {
    private static final int PROBES = 3;
    private static final int PROBE_TTL = 2;
    /** The time to wait for results, per hop of a query's TTL. */
    private static final long HOP_NS = 2_400_000_000L;

    private static final int RESULTS_WANTED = 150;
    private static final int RESULTS_WANTED_FOR_LEAF = 50;
    private static final long HOSTS_MAX = 200_000;
    /** The maximum number of concurrent dynamic queries. Further queries are sent to all neighbours at once. */
    private static final int CONCURRENT_MAX = 1_000;

    private static final class ActiveQuery {
        private final Query query;
        private final int resultsWanted;
        private final List<Integer> remainingPeers;
        private int hits;
        private double hosts;
        private long dueNs;

        private ActiveQuery(Query query, int resultsWanted, List<Integer> remainingPeers) {
            this.query = query;
            this.resultsWanted = resultsWanted;
            this.remainingPeers = remainingPeers;
        }
    }

    private final int ttlMax;
    private final Map<Guid, ActiveQuery> active = new LinkedHashMap<>();

    /**
     * Creates an instance without queries.
     *
     * @param ttlMax the maximum TTL of a query
     */
    DynamicQueries(int ttlMax) {
        this.ttlMax = ttlMax;
    }

    long deadlineNs() {
        return active.values().stream().mapToLong(one -> one.dueNs).min().orElse(Env.NEVER);
    }

    /**
     * Starts a dynamic query by sending the probes.
     *
     * @param ultrapeers the neighbours to query, in any order
     * @return false if too many dynamic queries are already running
     */
    boolean begin(
            Query query,
            boolean forLeaf,
            List<Integer> ultrapeers,
            Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        if (active.size() >= CONCURRENT_MAX) {
            return false;
        }
        ActiveQuery made =
                new ActiveQuery(query, forLeaf ? RESULTS_WANTED_FOR_LEAF : RESULTS_WANTED, new ArrayList<>(ultrapeers));
        for (int i = 0; i < PROBES && !made.remainingPeers.isEmpty(); i++) {
            queryNextPeer(made, Math.min(PROBE_TTL, ttlMax), ultrapeers.size(), env);
        }
        if (!made.remainingPeers.isEmpty()) {
            made.dueNs = env.nowNs() + PROBE_TTL * HOP_NS;
            active.put(query.guid(), made);
        }
        return true;
    }

    private static void queryNextPeer(
            ActiveQuery one, int ttl, int degree, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        int peer = one.remainingPeers.remove(/* index */ env.random().nextInt(one.remainingPeers.size()));
        one.hosts += hosts(degree, ttl);
        env.out(new OverlayOutput.Send<>(peer, one.query.over(ttl, one.query.hops())));
    }

    /**
     * Estimates how many hosts a query reaches through one neighbour, assuming that all hosts have the given degree.
     */
    private static double hosts(int degree, int ttl) {
        double all = 0;
        for (int i = 0; i < ttl; i++) {
            all += Math.pow(Math.max(1, degree - 1), i);
        }
        return all;
    }

    /** Counts results that have arrived for a query. */
    void onResults(Guid guid, int results) {
        ActiveQuery one = active.get(guid);
        if (one != null) {
            one.hits += results;
        }
    }

    /** Removes a disconnected neighbour from all running queries. */
    void removePeer(int peer) {
        active.values().forEach(one -> one.remainingPeers.remove(/* element */ (Integer) peer));
    }

    /** Sends each due query to its next neighbour, or ends it if it has enough results or cannot go further. */
    void tick(int degree, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        for (Iterator<ActiveQuery> all = active.values().iterator(); all.hasNext(); ) {
            ActiveQuery one = all.next();
            if (one.dueNs > env.nowNs()) {
                continue;
            }
            if (one.remainingPeers.isEmpty() || one.hits >= one.resultsWanted || one.hosts > HOSTS_MAX) {
                all.remove();
                continue;
            }
            int ttl = ttl(one, degree);
            queryNextPeer(one, ttl, degree, env);
            one.dueNs = env.nowNs() + ttl * HOP_NS;
        }
    }

    /**
     * Returns the lowest TTL that is expected to yield enough results if all remaining neighbours are queried with it.
     */
    private int ttl(ActiveQuery one, int degree) {
        double hitsOfHost = Math.max(0.5, one.hits) / one.hosts;
        double wanted = (one.resultsWanted - one.hits) / hitsOfHost / one.remainingPeers.size();
        int ttl = 1;
        while (ttl < ttlMax && hosts(degree, ttl) < wanted) {
            ttl++;
        }
        return ttl;
    }
}
