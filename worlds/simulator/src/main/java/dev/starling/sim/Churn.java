package dev.starling.sim;

import java.time.Duration;

/**
 * A churn model, which describes how peers leave and rejoin. Pass it to {@link SimulatedWorld#churn}. Instances are
 * immutable and thread-safe.
 *
 * @param session the distribution of the time for which a peer stays online
 * @param absence the distribution of the time for which it stays offline
 * @param crashFraction the fraction of sessions that end with a crash instead of a graceful close, from 0 to 1
 * @param stateLossFraction the fraction of restarts that lose the stored state, from 0 to 1; relevant only for peers with a store
 */
public record Churn(
        DurationDistribution session, DurationDistribution absence, double crashFraction, double stateLossFraction) {
    /**
     * Creates a churn model.
     *
     * @throws IllegalArgumentException if a fraction is not between 0 and 1
     */
    public Churn {
        if (!(crashFraction >= 0 && crashFraction <= 1 && stateLossFraction >= 0 && stateLossFraction <= 1)) {
            throw new IllegalArgumentException(
                    "the probabilities crashFraction and stateLossFraction must be between 0 and 1, not "
                            + crashFraction + " and " + stateLossFraction);
        }
    }

    /**
     * Returns a model with exponentially distributed sessions and absences, in which every session ends with a crash
     * and the stored state survives.
     */
    public static Churn exponential(Duration meanSession, Duration meanAbsence) {
        return new Churn(
                new DurationDistribution.Exponential(meanSession),
                new DurationDistribution.Exponential(meanAbsence),
                1,
                0);
    }
}
