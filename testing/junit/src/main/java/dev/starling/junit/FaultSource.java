package dev.starling.junit;

import java.util.List;
import java.util.SortedSet;

/** Decides which faults begin when. Times are in milliseconds since the faults began. */
interface FaultSource {
    /** Returns the times at which {@link #atTime} must be called. */
    SortedSet<Long> timesMs();

    List<Fault> atTime(long nowMs);

    /**
     * Returns the faults that begin at a step of a node.
     *
     * @param step the step, with its number in this millisecond
     */
    List<Fault> atStep(Node node, Trigger step, String name, long nowMs);

    /** Called on the thread of a task that writes to the log. */
    default void logged() {}

    /** Returns a schedule that repeats the run so far. */
    List<Fault> schedule();
}
