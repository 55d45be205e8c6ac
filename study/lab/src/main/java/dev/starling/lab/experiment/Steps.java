package dev.starling.lab.experiment;

/** A progress callback for lab runs. */
@FunctionalInterface
public interface Steps {
    /** Discards all reports. */
    Steps NONE = (step, done, of) -> {};

    /**
     * Reports the progress of a step.
     *
     * @param step a human-readable name of the step
     * @param done the amount completed
     * @param of the total amount
     */
    void at(String step, int done, int of);
}
