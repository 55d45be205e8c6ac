package dev.starling.nat.traversal;

import java.util.ArrayList;
import java.util.List;

/**
 * One attempt to reach a peer that tries to reach us at the same time: when to send what. It sends nothing itself. Call {@link #due}
 * at {@link #nextNs} and do what it says, until {@link #isOver} or a direct path is proven.
 *
 * <pre>
 *   ms               0    100   500   700   1300   2000   2200        6000
 *   everybody       ping        ping               ping               over
 *   OPEN_PORTS      open
 *   MANY_SOCKETS          pool        pool  pool          pool
 * </pre>
 */
public final class Attempt {
    /** Something to do. */
    public enum Step {
        /** Ask the peer's endpoint for an answer, from the socket that serves for everything. */
        PING,
        /** Send a datagram to each of many ports at the peer's address. */
        OPEN_PORTS,
        /** Ask the peer's endpoint for an answer from each socket of the pool. */
        PING_FROM_POOL,
        /** Talk through a relay: no direct path has been found so far. It may still come. */
        RELAY
    }

    private static final long MS = 1_000_000L;
    private static final long LASTS_NS = 6_000 * MS;
    private static final long[] PINGS_NS = {0, 500 * MS, 2000 * MS};

    /** More than once: the other side may open its ports one a millisecond. */
    private static final long[] POOL_NS = {100 * MS, 700 * MS, 1300 * MS, 2200 * MS};

    private final Approach approach;
    private final boolean burst;
    private final long relayNs;
    private final long startedNs;
    private int pings;
    private int rounds;
    private boolean opened;
    private boolean relayed;

    /**
     * An attempt that begins now.
     *
     * @param burst whether the datagrams may be sent by which {@link Approach#OPEN_PORTS} and {@link Approach#MANY_SOCKETS} differ from
     *     {@link Approach#DIRECT}
     * @param relayAfterNs how long to wait for a direct path; with {@link Approach#RELAY} there is no wait
     */
    public Attempt(Approach approach, boolean burst, long relayAfterNs, long nowNs) {
        this.approach = approach;
        this.burst = burst;
        startedNs = nowNs;
        relayNs = approach == Approach.RELAY ? 0 : relayAfterNs;
    }

    /** Whether nothing more will be tried. */
    public boolean isOver(long nowNs) {
        return nowNs - startedNs >= LASTS_NS;
    }

    /** When there is something to do next, or the attempt is over. */
    public long nextNs() {
        long next = LASTS_NS;
        if (!relayed) {
            next = Math.min(next, relayNs);
        }
        if (pings < PINGS_NS.length) {
            next = Math.min(next, PINGS_NS[pings]);
        }
        if (hasRounds()) {
            next = Math.min(next, POOL_NS[rounds]);
        }
        return startedNs + next;
    }

    private boolean hasRounds() {
        return burst && approach == Approach.MANY_SOCKETS && rounds < POOL_NS.length;
    }

    /** What to do now, in this order; each counts as done. */
    public List<Step> due(long nowNs) {
        if (nowNs < nextNs() || isOver(nowNs)) {
            return List.of();
        }
        long age = nowNs - startedNs;
        List<Step> steps = new ArrayList<>(2);
        if (approach == Approach.RELAY && !relayed) {
            relayed = true;
            steps.add(Step.RELAY);
        }
        if (pings < PINGS_NS.length && age >= PINGS_NS[pings]) {
            pings++;
            steps.add(Step.PING);
        }
        if (burst && approach == Approach.OPEN_PORTS && !opened) {
            opened = true;
            steps.add(Step.OPEN_PORTS);
        }
        if (hasRounds() && age >= POOL_NS[rounds]) {
            rounds++;
            steps.add(Step.PING_FROM_POOL);
        }
        if (!relayed && age >= relayNs) {
            relayed = true;
            steps.add(Step.RELAY);
        }
        return steps;
    }
}
