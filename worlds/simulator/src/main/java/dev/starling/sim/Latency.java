package dev.starling.sim;

import dev.starling.internal.simulator.random.Distributions;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * A probability distribution of one-way latency. The latency is drawn once for each pair of sites, and jitter is added
 * for each packet. All implementations are immutable and thread-safe.
 */
public sealed interface Latency {
    /** Draws a latency in nanoseconds. */
    long draw(RandomGenerator random);

    /** A constant latency. */
    record Fixed(Duration latency) implements Latency {
        @Override
        public long draw(RandomGenerator random) {
            return latency.toNanos();
        }
    }

    /** A uniform distribution between two latencies. */
    record Uniform(Duration min, Duration max) implements Latency {
        /**
         * Creates a uniform distribution.
         *
         * @throws IllegalArgumentException if {@code min} is negative or greater than {@code max}
         */
        public Uniform {
            if (min.isNegative() || max.compareTo(min) < 0) {
                throw new IllegalArgumentException(
                        "a latency range must satisfy 0 <= min <= max, not " + min + " to " + max);
            }
        }

        @Override
        public long draw(RandomGenerator random) {
            return min.toNanos() + (long) (random.nextDouble() * (max.toNanos() - min.toNanos()));
        }
    }

    /**
     * A log-normal distribution, clamped to {@code min} and {@code max}.
     *
     * @param median the latency below which half of the draws fall
     * @param sigma the standard deviation of the logarithm, such as 0.6
     */
    record LogNormal(Duration median, double sigma, Duration min, Duration max) implements Latency {
        @Override
        public long draw(RandomGenerator random) {
            double value = median.toNanos() * StrictMath.exp(sigma * Distributions.gaussian(random));
            return Math.clamp((long) value, min.toNanos(), max.toNanos());
        }
    }

    /** An empirical distribution, in which each of the given values is equally likely. */
    record Measured(java.util.List<Duration> values) implements Latency {
        public Measured {
            values = java.util.List.copyOf(values);
        }

        @Override
        public long draw(RandomGenerator random) {
            return values.get(random.nextInt(values.size())).toNanos();
        }
    }
}
