package dev.starling.lab.experiment;

/** A deterministic experiment. Equal seeds give equal outcomes, in every process and on every thread. */
public interface Experiment {
    /** Executes one run. It uses no shared mutable state, so several runs may execute concurrently. */
    Outcome run(long seed);
}
