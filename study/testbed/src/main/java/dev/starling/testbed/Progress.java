package dev.starling.testbed;

import dev.starling.lab.experiment.Steps;

/** A progress callback for scenarios. An implementation may ignore every call. */
public interface Progress extends Steps {
    /** Discards all progress reports. */
    Progress NONE = (step, done, of) -> {};

    /**
     * Reports the progress of a step.
     *
     * @param step a human-readable name of the step
     * @param done the amount completed
     * @param of the total amount
     */
    @Override
    void at(String step, int done, int of);
}
