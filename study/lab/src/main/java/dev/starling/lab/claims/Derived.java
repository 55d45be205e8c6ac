package dev.starling.lab.claims;

import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import java.util.function.LongToDoubleFunction;

/**
 * An experiment with one value, which it computes from other experiments.
 *
 * @param quantity the value's label
 * @param value computes the value for a seed
 */
record Derived(String number, String quantity, LongToDoubleFunction value) implements Experiment {
    @Override
    public Outcome run(long seed) {
        return new Outcome(seed).with(number, value.applyAsDouble(seed));
    }

    @Override
    public String label(String name) {
        return quantity;
    }
}
