package dev.starling.overlay.membership.swim;

import java.time.Duration;

/**
 * The parameters of SWIM.
 *
 * @param periodNs the protocol period T′
 * @param timeoutNs the timeout of a direct probe; the rest of the period is left for indirect probes
 * @param helpers k, the number of members to which PING_REQ is sent
 * @param roundRobin whether members are probed round-robin, in a new random order for each pass, instead of at random
 * @param lambda the retransmission multiplier: an update is sent λ·⌈ln(N + 1)⌉ times
 * @param updatesMax the maximum number of updates piggybacked on a message
 * @param queueMax the maximum number of queued updates; the most often sent is evicted first
 * @param membersMax the exclusive upper bound of member numbers
 * @param suspicion whether an unresponsive member is first suspected and may refute that, instead of being declared
 *     dead at once
 * @param suspicionFactor the suspicion timeout in periods, before it is multiplied by max(1, log10 N)
 * @param revisitPeriods the number of periods between pings to dead members; 0 disables them
 * @param lifeguard the Lifeguard extensions
 */
public record SwimConfig(
        long periodNs,
        long timeoutNs,
        int helpers,
        boolean roundRobin,
        int lambda,
        int updatesMax,
        int queueMax,
        int membersMax,
        boolean suspicion,
        int suspicionFactor,
        int revisitPeriods,
        Lifeguard lifeguard) {
    /**
     * SWIM as in the paper, with the LAN defaults of hashicorp/memberlist: a period of 1 s, a timeout of 500 ms, 3
     * helpers and a suspicion factor of 4.
     */
    public static final SwimConfig DEFAULT = new SwimConfig(
            Duration.ofSeconds(1).toNanos(),
            Duration.ofMillis(500).toNanos(),
            3,
            true,
            3,
            8,
            4096,
            1 << 20,
            true,
            4,
            30,
            Lifeguard.OFF);

    /**
     * The parameters of Lifeguard's three parts.
     *
     * @param healthMax the maximum local health score, which multiplies the member's period and timeout; 0 disables it
     * @param confirmationsMax the number of independent confirmations that reduce the suspicion timeout to its minimum;
     *     0 makes the timeout fixed
     * @param suspicionStretch the ratio of the maximum suspicion timeout to the minimum
     * @param buddy whether a message to a suspect carries the suspicion first
     */
    public record Lifeguard(int healthMax, int confirmationsMax, int suspicionStretch, boolean buddy) {
        /** All parts disabled. */
        public static final Lifeguard OFF = new Lifeguard(0, 0, 1, false);
        /** The values that the paper evaluates: 8, 3 and 6, with the buddy system. */
        public static final Lifeguard ON = new Lifeguard(8, 3, 6, true);

        public Lifeguard {
            if (healthMax < 0 || confirmationsMax < 0 || suspicionStretch < 1) {
                throw new IllegalArgumentException(
                        "healthMax and confirmationsMax must be at least 0 and suspicionStretch at least 1, not "
                                + healthMax + ", " + confirmationsMax + " and " + suspicionStretch);
            }
        }
    }

    public SwimConfig {
        if (timeoutNs < 1 || periodNs <= timeoutNs) {
            throw new IllegalArgumentException(
                    "periodNs must be longer than timeoutNs, and both positive, not " + periodNs + " and " + timeoutNs);
        }
        if (helpers < 0 || lambda < 1 || suspicionFactor < 1 || revisitPeriods < 0) {
            throw new IllegalArgumentException(
                    "helpers and revisitPeriods must be at least 0, lambda and suspicionFactor at least 1:"
                            + " helpers " + helpers + ", lambda " + lambda + ", suspicionFactor " + suspicionFactor
                            + ", revisitPeriods " + revisitPeriods);
        }
        if (updatesMax < 1 || queueMax < updatesMax || membersMax < 2) {
            throw new IllegalArgumentException(
                    "updatesMax must be from 1 to queueMax, and membersMax at least 2: updatesMax " + updatesMax
                            + ", queueMax " + queueMax + ", membersMax " + membersMax);
        }
    }

    /** Returns a copy with the given protocol period and probe timeout. */
    public SwimConfig times(Duration period, Duration timeout) {
        return new SwimConfig(
                period.toNanos(),
                timeout.toNanos(),
                helpers,
                roundRobin,
                lambda,
                updatesMax,
                queueMax,
                membersMax,
                suspicion,
                suspicionFactor,
                revisitPeriods,
                lifeguard);
    }

    /** Returns a copy with the given number of helpers and probe order. */
    public SwimConfig probes(int helperCount, boolean useRoundRobin) {
        return new SwimConfig(
                periodNs,
                timeoutNs,
                helperCount,
                useRoundRobin,
                lambda,
                updatesMax,
                queueMax,
                membersMax,
                suspicion,
                suspicionFactor,
                revisitPeriods,
                lifeguard);
    }

    /** Returns a copy with the given suspicion parameters. */
    public SwimConfig suspicion(boolean suspect, int factor, Lifeguard guard) {
        return new SwimConfig(
                periodNs,
                timeoutNs,
                helpers,
                roundRobin,
                lambda,
                updatesMax,
                queueMax,
                membersMax,
                suspect,
                factor,
                revisitPeriods,
                guard);
    }

    /** Returns the timeout of a fully confirmed suspicion in a group of the given size. */
    long suspicionMinNs(int members) {
        return (long) (suspicionFactor * Math.max(1, StrictMath.log10(members)) * periodNs);
    }

    /** Returns the suspicion timeout after the given number of confirmations. */
    long suspicionNs(int members, int confirmations) {
        long min = suspicionMinNs(members);
        int needed = Math.min(lifeguard.confirmationsMax(), members - 2);
        if (needed < 1) {
            return min;
        }
        long max = lifeguard.suspicionStretch() * min;
        double fraction = StrictMath.log(confirmations + 1.0) / StrictMath.log(needed + 1.0);
        return Math.max(min, (long) (max - fraction * (max - min)));
    }

    /** Returns how often an update is sent in a group of the given size. */
    int transmissions(int members) {
        return lambda * (int) Math.ceil(StrictMath.log(members + 1.0));
    }
}
