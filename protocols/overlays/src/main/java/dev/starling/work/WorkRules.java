package dev.starling.work;

import java.time.Duration;

/**
 * The validation policy of a job.
 *
 * @param copies the number of results that must agree if the worker is not trusted
 * @param alone the workers whose results are accepted without replication
 * @param spotChecks the fraction of a trusted worker's units that is secretly replicated
 * @param trustedAfter the number of confirmed results after which a worker is trusted
 * @param remembers whether a wrong result reopens all units that depend only on that worker; otherwise each unit is
 *     validated independently, as in BOINC
 * @param tries the number of leases that may end without a result before a unit is abandoned
 * @param silence the time without a heartbeat after which a lease expires
 */
public record WorkRules(
        int copies, Alone alone, double spotChecks, int trustedAfter, boolean remembers, int tries, Duration silence) {
    /** The policy for accepting a result without replication. */
    public enum Alone {
        /** Every result is replicated. */
        NOBODY,
        /** The results of trusted workers are accepted, except for spot checks. */
        TRUSTED,
        /**
         * BOINC's adaptive replication: after n consecutive confirmed results, a result is accepted with probability 1
         * − 1/n.
         */
        STREAK
    }

    private static final Duration SILENCE = Duration.ofSeconds(60);

    /** The default policy, which requires two agreeing results or one from a trusted worker. */
    public static final WorkRules DEFAULT = new WorkRules(2, Alone.TRUSTED, 0.1, 10, true, 8, SILENCE);

    public WorkRules {
        if (copies < 1
                || copies > 9
                || !(spotChecks >= 0 && spotChecks <= 1)
                || trustedAfter < 1
                || tries < 1
                || !silence.isPositive()) {
            throw new IllegalArgumentException(
                    "copies must be from 1 to 9, spotChecks from 0 to 1, and the other values positive,"
                            + " not copies " + copies + ", spotChecks " + spotChecks + ", trustedAfter " + trustedAfter
                            + ", tries " + tries + ", silence " + silence);
        }
    }

    /** Returns a policy that always requires the given number of agreeing results. With 1, every result is accepted. */
    public static WorkRules always(int copies) {
        return new WorkRules(copies, Alone.NOBODY, 0, 10, true, 8, SILENCE);
    }
}
