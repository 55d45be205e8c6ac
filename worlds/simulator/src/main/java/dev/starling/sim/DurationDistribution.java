package dev.starling.sim;

import dev.starling.internal.simulator.random.Distributions;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * A probability distribution of durations, such as the sessions and absences of {@link Churn}. All implementations are
 * immutable and thread-safe.
 */
public sealed interface DurationDistribution {
    /** Draws a non-negative duration in nanoseconds. */
    long draw(RandomGenerator random);

    /** A constant duration. */
    record Fixed(Duration time) implements DurationDistribution {
        @Override
        public long draw(RandomGenerator random) {
            return time.toNanos();
        }
    }

    /** The exponential distribution, which is memoryless: the time elapsed says nothing about the time remaining. */
    record Exponential(Duration mean) implements DurationDistribution {
        @Override
        public long draw(RandomGenerator random) {
            return (long) (mean.toNanos() * Distributions.exponential(random));
        }
    }

    /**
     * The Weibull distribution, which fits measured file sharing sessions. With a shape below 1, a peer that has been
     * online for a long time tends to stay longer.
     *
     * @param scale the duration below which 63 % of the draws fall
     * @param shape the shape parameter, such as 0.5
     */
    record Weibull(Duration scale, double shape) implements DurationDistribution {
        @Override
        public long draw(RandomGenerator random) {
            return (long) (scale.toNanos() * StrictMath.pow(Distributions.exponential(random), 1 / shape));
        }
    }

    /**
     * The log-normal distribution.
     *
     * @param median the duration below which half of the draws fall
     * @param sigma the standard deviation of the logarithm
     */
    record LogNormal(Duration median, double sigma) implements DurationDistribution {
        @Override
        public long draw(RandomGenerator random) {
            return (long) (median.toNanos() * StrictMath.exp(sigma * Distributions.gaussian(random)));
        }
    }
}
