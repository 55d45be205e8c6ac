package dev.starling.junit;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.random.RandomGenerator;

/** The distributions of the search. They give the same values on every JVM. */
record Dice(RandomGenerator random) {
    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    /** Returns a number between two inclusive bounds. */
    long uniform(long min, long max) {
        return random.nextLong(min, max + 1);
    }

    /** Returns a number between two positive bounds, with the same probability for each order of magnitude. */
    long logUniform(long min, long max) {
        return Math.round(min * StrictMath.pow((double) max / min, random.nextDouble()));
    }

    <T> T oneOf(List<T> options) {
        return options.get(random.nextInt(options.size()));
    }

    /** Returns an option with a probability in proportion to its weight, or empty if no weight is positive. */
    <T> Optional<T> weighted(Collection<T> options, ToDoubleFunction<T> weights) {
        Optional<T> chosen = Optional.empty();
        double total = 0;
        for (T option : options) {
            double weight = weights.applyAsDouble(option);
            total += weight;
            if (weight > 0 && chance(weight / total)) {
                chosen = Optional.of(option);
            }
        }
        return chosen;
    }
}
