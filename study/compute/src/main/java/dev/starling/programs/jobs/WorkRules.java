package dev.starling.programs.jobs;

import dev.starling.config.ImmutableSettings;
import java.time.Duration;

/** The validation policy of a job. */
public final class WorkRules extends ImmutableSettings<WorkRules> {
    /** The policy for accepting a result without replication. */
    public enum Unreplicated {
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

    /** The default policy, which requires two agreeing results or one from a trusted worker. */
    public static final WorkRules DEFAULT = new WorkRules();

    private int copies = 2;
    private Unreplicated unreplicated = Unreplicated.TRUSTED;
    private double spotChecks = 0.1;
    private int trustedAfter = 10;
    private boolean reopensUnits = true;
    private int tries = 8;
    private Duration leaseTimeout = Duration.ofSeconds(60);

    private WorkRules() {}

    @Override
    protected void validate() {
        if (copies < 1
                || copies > 9
                || !(spotChecks >= 0 && spotChecks <= 1)
                || trustedAfter < 1
                || tries < 1
                || !leaseTimeout.isPositive()) {
            throw new IllegalArgumentException(
                    "copies must be from 1 to 9, spotChecks from 0 to 1, and the other values positive,"
                            + " not copies " + copies + ", spotChecks " + spotChecks + ", trustedAfter " + trustedAfter
                            + ", tries " + tries + ", leaseTimeout " + leaseTimeout);
        }
    }

    /** Returns the number of results that must agree if the worker is not trusted. */
    public int copies() {
        return copies;
    }

    /** Returns a copy with another value for {@link #copies()}. */
    public WorkRules copies(int value) {
        return with(copy -> copy.copies = value);
    }

    /** Returns the workers whose results are accepted without replication. */
    public Unreplicated unreplicated() {
        return unreplicated;
    }

    /** Returns a copy with another value for {@link #unreplicated()}. */
    public WorkRules unreplicated(Unreplicated value) {
        return with(copy -> copy.unreplicated = value);
    }

    /** Returns the fraction of a trusted worker's units that is secretly replicated. */
    public double spotChecks() {
        return spotChecks;
    }

    /** Returns a copy with another value for {@link #spotChecks()}. */
    public WorkRules spotChecks(double value) {
        return with(copy -> copy.spotChecks = value);
    }

    /** Returns the number of confirmed results after which a worker is trusted. */
    public int trustedAfter() {
        return trustedAfter;
    }

    /** Returns a copy with another value for {@link #trustedAfter()}. */
    public WorkRules trustedAfter(int value) {
        return with(copy -> copy.trustedAfter = value);
    }

    /**
     * Returns whether a wrong result reopens all units that depend only on that worker; otherwise each unit is
     * validated independently, as in BOINC.
     */
    public boolean reopensUnits() {
        return reopensUnits;
    }

    /** Returns a copy with another value for {@link #reopensUnits()}. */
    public WorkRules reopensUnits(boolean value) {
        return with(copy -> copy.reopensUnits = value);
    }

    /** Returns the number of leases that may end without a result before a unit is abandoned. */
    public int tries() {
        return tries;
    }

    /** Returns a copy with another value for {@link #tries()}. */
    public WorkRules tries(int value) {
        return with(copy -> copy.tries = value);
    }

    /** Returns the time without a heartbeat after which a lease expires. */
    public Duration leaseTimeout() {
        return leaseTimeout;
    }

    /** Returns a copy with another value for {@link #leaseTimeout()}. */
    public WorkRules leaseTimeout(Duration value) {
        return with(copy -> copy.leaseTimeout = value);
    }

    /** Returns a policy that always requires the given number of agreeing results. With 1, every result is accepted. */
    public static WorkRules always(int copies) {
        return DEFAULT.copies(copies).unreplicated(Unreplicated.NOBODY).spotChecks(0);
    }
}
