package dev.starling.internal.nat.traversal;

import static dev.starling.internal.core.util.Nanos.MS;

import java.util.ArrayList;
import java.util.List;

/**
 * The schedule of one hole punching attempt, which the remote peer makes simultaneously. It sends nothing itself. Call
 * {@link #due} at {@link #nextNs} and perform the returned steps, until {@link #isOver} or until a direct path is
 * validated.
 *
 * <pre>
 *   ms               0    100   500   700   1300   2000   2200        6000
 *   all strategies  ping        ping               ping               end
 *   OPEN_PORTS      open
 *   MANY_SOCKETS          pool        pool  pool          pool
 * </pre>
 */
public final class PunchSchedule {
    /** An action for the caller to perform. */
    public enum Step {
        /** Ping the peer's endpoint from the main socket. */
        PING,
        /** Send a datagram to each of many ports at the peer's address. */
        OPEN_PORTS,
        /** Ping the peer's endpoint from each socket of the pool. */
        PING_FROM_POOL,
        /** Use a relay, because no direct path has been found yet. One may still be found later. */
        RELAY
    }

    private static final long DURATION_NS = 6_000 * MS;
    private static final long[] PINGS_NS = {0, 500 * MS, 2000 * MS};

    /** The pool sends several times, because the remote peer may open only one port per millisecond. */
    private static final long[] POOL_NS = {100 * MS, 700 * MS, 1300 * MS, 2200 * MS};

    private final TraversalStrategy strategy;
    private final boolean burst;
    private final long relayNs;
    private final long startedNs;
    private int pings;
    private int rounds;
    private boolean opened;
    private boolean relayed;

    /**
     * Starts an attempt.
     *
     * @param burst whether the additional datagrams of {@link TraversalStrategy#OPEN_PORTS} and {@link TraversalStrategy#MANY_SOCKETS}
     *     may be sent
     * @param relayAfterNs the time to wait for a direct path; {@link TraversalStrategy#RELAY} does not wait
     */
    public PunchSchedule(TraversalStrategy strategy, boolean burst, long relayAfterNs, long nowNs) {
        this.strategy = strategy;
        this.burst = burst;
        startedNs = nowNs;
        relayNs = strategy == TraversalStrategy.RELAY ? 0 : relayAfterNs;
    }

    /** Returns whether the attempt has ended. */
    public boolean isOver(long nowNs) {
        return nowNs - startedNs >= DURATION_NS;
    }

    /** Returns the time of the next step, or of the end of the attempt. */
    public long nextNs() {
        long next = DURATION_NS;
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
        return burst && strategy == TraversalStrategy.MANY_SOCKETS && rounds < POOL_NS.length;
    }

    /** Returns the steps that are due, in order, and marks them as done. */
    public List<Step> due(long nowNs) {
        if (nowNs < nextNs() || isOver(nowNs)) {
            return List.of();
        }
        long age = nowNs - startedNs;
        List<Step> steps = new ArrayList<>(2);
        if (strategy == TraversalStrategy.RELAY && !relayed) {
            relayed = true;
            steps.add(Step.RELAY);
        }
        if (pings < PINGS_NS.length && age >= PINGS_NS[pings]) {
            pings++;
            steps.add(Step.PING);
        }
        if (burst && strategy == TraversalStrategy.OPEN_PORTS && !opened) {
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
