package dev.starling.testbed.check;

import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.run.Verdict;

/** Checks one invariant. It is used by one thread at a time. */
public interface Checker {
    /** Processes one observation. Observations arrive in order of time, as far as the peers' clocks agree. */
    default void saw(Observation observation) {}

    /** Returns whether the invariant held, after the run has ended. */
    Verdict verdict(Ending ending);
}
