package dev.starling.work;

import java.time.Duration;

/**
 * How a job is checked.
 *
 * @param copies results that have to agree where whoever computes is not trusted
 * @param alone who computes alone
 * @param spotChecks of the units of those who are trusted, the share that is given to a second one without telling
 * @param trustedAfter results that others confirmed, until one is trusted
 * @param remembers whether being wrong costs all that rests on one's word; without it each unit is judged by itself, as in BOINC
 * @param tries leases that may come to nothing before a unit is given up
 * @param silence after which a lease is over
 */
public record WorkRules(
        int copies, Alone alone, double spotChecks, int trustedAfter, boolean remembers, int tries, Duration silence) {
    /** Whose results are taken without a second one. */
    public enum Alone {
        /** Nobody's. */
        NOBODY,
        /** Those of whoever is trusted, but for the spot checks. */
        TRUSTED,
        /** BOINC's adaptive replication: after n confirmed in a row, with a chance of 1 − 1/n. */
        STREAK
    }

    private static final Duration SILENCE = Duration.ofSeconds(60);

    /** Two that agree, or one who is trusted. */
    public static final WorkRules DEFAULT = new WorkRules(2, Alone.TRUSTED, 0.1, 10, true, 8, SILENCE);

    public WorkRules {
        if (copies < 1
                || copies > 9
                || !(spotChecks >= 0 && spotChecks <= 1)
                || trustedAfter < 1
                || tries < 1
                || !silence.isPositive()) {
            throw new IllegalArgumentException(
                    "a job takes 1 to 9 copies, a share of spot checks, and numbers from 1 on, not " + copies + ", "
                            + spotChecks + ", " + trustedAfter + ", " + tries + ", " + silence);
        }
    }

    /** So many results have to agree, whoever gives them; 1 believes everybody. */
    public static WorkRules always(int copies) {
        return new WorkRules(copies, Alone.NOBODY, 0, 10, true, 8, SILENCE);
    }
}
