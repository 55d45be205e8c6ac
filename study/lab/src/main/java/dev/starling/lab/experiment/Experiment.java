package dev.starling.lab.experiment;

import java.util.Map;

/** A deterministic experiment. Equal seeds give equal outcomes, in every process and on every thread. */
public interface Experiment {
    /** Executes one run. It uses no shared mutable state, so several runs may execute concurrently. */
    Outcome run(long seed);

    /** Executes one run, and reports its progress if it takes long. */
    default Outcome run(long seed, Steps progress) {
        return run(seed);
    }

    /** Returns the human-readable name of a measured value. */
    default String label(String name) {
        return name;
    }

    /** Returns false if a run has found a fault in the protocol. */
    default boolean isCorrect(Outcome outcome) {
        return true;
    }

    /** Returns further fields of the JSON summary. A field replaces the mean of the same name. */
    default Map<String, Double> totals(Summary summary) {
        return Map.of();
    }
}
