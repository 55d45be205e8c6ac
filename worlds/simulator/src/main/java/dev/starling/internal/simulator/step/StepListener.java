package dev.starling.internal.simulator.step;

import dev.starling.internal.host.faults.StreamFaults.Outcome;

/** Follows one process. It does not change the run unless it causes a fault. */
public interface StepListener {
    /**
     * Reports a step. The listener may cause any fault. If it ends the process of the calling task, that call does not return.
     *
     * @param name the name of the task, the fault point, the protocol, the address or the file, and otherwise empty
     * @return whether the step itself fails, which only {@link Step#DISK} and those that {@linkplain Step#canOnlyFail can only fail} do
     */
    Outcome step(Step step, String name);

    /** Reports that the process has read the world's wall clock. */
    void wallClockRead();

    /** Reports that a task stands still in the middle of its work, possibly inside a monitor, or that it continues. */
    void frozen(boolean frozen);
}
