package dev.starling.internal.programs.work;

import java.util.List;

/** An event that a submitter or a worker reports. */
public sealed interface WorkEvent {
    /**
     * From a submitter: the result that has just arrived is accepted for the unit. After {@link Reopened}, the event
     * may be repeated with another result.
     *
     * @param workers the workers that agree on the result
     */
    record Settled(int unit, Answer answer, List<Integer> workers) implements WorkEvent {
        public Settled {
            workers = List.copyOf(workers);
        }
    }

    /**
     * From a submitter: an accepted result is withdrawn, because it depended on a worker that was wrong elsewhere or
     * because another worker contradicts it.
     */
    record Reopened(int unit) implements WorkEvent {}

    /** From a submitter: no worker produced a result for the unit, and it is abandoned. */
    record GivenUp(int unit) implements WorkEvent {}

    /** From a submitter: two workers have reported different results. */
    record Disputed(int unit) implements WorkEvent {}

    /** From a submitter: the worker was caught with a wrong result and gets no more units. */
    record Caught(int worker) implements WorkEvent {}

    /** From a submitter: every unit is settled or abandoned. */
    record Finished() implements WorkEvent {}

    /** From a worker: the application should start to compute the unit. */
    record Begin(int submitter, int unit) implements WorkEvent {}

    /** From a worker: the unit is no longer needed, whether it is waiting, running or complete. */
    record Stop(int submitter, int unit) implements WorkEvent {}

    /** From a worker: a submitter has acknowledged a result. */
    record Credited(int submitter, int unit, long credit) implements WorkEvent {}
}
