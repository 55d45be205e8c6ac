package dev.starling.gnutella;

import dev.starling.core.Env;
import dev.starling.core.OverlayOutput;
import dev.starling.gnutella.GnutellaMessage.Query;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Queries that begin here, for ourselves or for a leaf: a few neighbours are asked first, and others one after another until there are answers
 * enough. What is common costs the network little, what is rare is looked for everywhere.
 */
final class DynamicQueries {
    private static final int PROBES = 3;
    private static final int PROBE_TTL = 2;
    /** A neighbour's answers take so long for each link that its query crosses. */
    private static final long HOP_NS = 2_400_000_000L;

    private static final int ENOUGH = 150;
    private static final int ENOUGH_FOR_LEAF = 50;
    private static final long HOSTS_MAX = 200_000;
    /** Further ones are asked of all neighbours at once. */
    private static final int AT_ONCE_MAX = 1_000;

    private static final class Asking {
        private final Query query;
        private final int enough;
        private final List<Integer> left;
        private int hits;
        private double hosts;
        private long dueNs;

        private Asking(Query query, int enough, List<Integer> left) {
            this.query = query;
            this.enough = enough;
            this.left = left;
        }
    }

    private final int ttlMax;
    private final Map<Guid, Asking> asking = new LinkedHashMap<>();

    /** @param ttlMax of a query */
    DynamicQueries(int ttlMax) {
        this.ttlMax = ttlMax;
    }

    long deadlineNs() {
        return asking.values().stream().mapToLong(one -> one.dueNs).min().orElse(Env.NEVER);
    }

    /**
     * Begins to ask.
     *
     * @param ultrapeers the neighbours that are asked, in any order
     * @return whether it has; else there are too many questions
     */
    boolean begin(
            Query query,
            boolean forLeaf,
            List<Integer> ultrapeers,
            Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        if (asking.size() >= AT_ONCE_MAX) {
            return false;
        }
        Asking made = new Asking(query, forLeaf ? ENOUGH_FOR_LEAF : ENOUGH, new ArrayList<>(ultrapeers));
        for (int i = 0; i < PROBES && !made.left.isEmpty(); i++) {
            ask(made, Math.min(PROBE_TTL, ttlMax), ultrapeers.size(), env);
        }
        if (!made.left.isEmpty()) {
            made.dueNs = env.nowNs() + PROBE_TTL * HOP_NS;
            asking.put(query.guid(), made);
        }
        return true;
    }

    private static void ask(
            Asking one, int ttl, int degree, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        int peer = one.left.remove(/* index */ env.random().nextInt(one.left.size()));
        one.hosts += hosts(degree, ttl);
        env.out(new OverlayOutput.Send<>(peer, one.query.over(ttl, one.query.hops())));
    }

    /** How many a query reaches by one neighbour, where all have so many. */
    private static double hosts(int degree, int ttl) {
        double all = 0;
        for (int i = 0; i < ttl; i++) {
            all += Math.pow(Math.max(1, degree - 1), i);
        }
        return all;
    }

    /** Answers have come. */
    void answered(Guid guid, int results) {
        Asking one = asking.get(guid);
        if (one != null) {
            one.hits += results;
        }
    }

    /** A neighbour is gone. */
    void gone(int peer) {
        asking.values().forEach(one -> one.left.remove(/* element */ (Integer) peer));
    }

    /** Asks the next neighbours where there are too few answers yet. */
    void tick(int degree, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        for (Iterator<Asking> all = asking.values().iterator(); all.hasNext(); ) {
            Asking one = all.next();
            if (one.dueNs > env.nowNs()) {
                continue;
            }
            if (one.left.isEmpty() || one.hits >= one.enough || one.hosts > HOSTS_MAX) {
                all.remove();
                continue;
            }
            int ttl = ttl(one, degree);
            ask(one, ttl, degree, env);
            one.dueNs = env.nowNs() + ttl * HOP_NS;
        }
    }

    /** As far as it takes to have enough when all who are left are asked alike. */
    private int ttl(Asking one, int degree) {
        double hitsOfHost = Math.max(0.5, one.hits) / one.hosts;
        double wanted = (one.enough - one.hits) / hitsOfHost / one.left.size();
        int ttl = 1;
        while (ttl < ttlMax && hosts(degree, ttl) < wanted) {
            ttl++;
        }
        return ttl;
    }
}
