package dev.starling.internal.simulator.random;

import java.util.random.RandomGenerator;

/**
 * Draws from probability distributions with the same results on every machine. It uses {@link StrictMath}, because
 * {@link Math} may differ in the last bit between processors, which would change the run.
 */
public final class Distributions {
    private static final double LARGE_MEAN = 500;

    private Distributions() {}

    /** Draws from the exponential distribution with mean 1. */
    public static double exponential(RandomGenerator random) {
        return -StrictMath.log1p(-random.nextDouble());
    }

    /** Draws from the standard normal distribution, using the Box-Muller transform. */
    public static double gaussian(RandomGenerator random) {
        double radius = StrictMath.sqrt(2 * exponential(random));
        return radius * StrictMath.cos(2 * StrictMath.PI * random.nextDouble());
    }

    /** Draws from the Poisson distribution, approximated by a rounded normal distribution for large means. */
    public static int poisson(RandomGenerator random, double mean) {
        if (mean <= 0) {
            return 0;
        }
        if (mean > LARGE_MEAN) {
            return (int) Math.max(0, Math.round(mean + StrictMath.sqrt(mean) * gaussian(random)));
        }
        double limit = StrictMath.exp(-mean);
        double product = random.nextDouble();
        int count = 0;
        while (product > limit) {
            product *= random.nextDouble();
            count++;
        }
        return count;
    }
}
