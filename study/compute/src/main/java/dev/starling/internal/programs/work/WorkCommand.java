package dev.starling.internal.programs.work;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A command from the application to a submitter or a worker. */
public sealed interface WorkCommand {
    /**
     * For a submitter: restores a unit that was settled before a restart.
     *
     * @param workers the workers whose results agreed
     */
    record Recall(int unit, Answer answer, List<Integer> workers) implements WorkCommand {
        public Recall {
            workers = List.copyOf(workers);
        }
    }

    /**
     * For a submitter: restores a unit that a worker held before a restart and that was not settled.
     *
     * @param answer the worker's result that awaited confirmation, or null if it had not arrived
     */
    record Unsettled(int unit, int worker, @Nullable Answer answer) implements WorkCommand {}

    /** For a submitter: restores the exclusion of a worker that was caught cheating before a restart. */
    record Distrust(int worker) implements WorkCommand {}

    /** For a worker: sets the number of units that may run concurrently. A count of 0 returns all unfinished units. */
    record Cores(int count) implements WorkCommand {}

    /** For a worker: reports the result of a unit that was started by {@link WorkEvent.Begin}. */
    record Computed(int submitter, int unit, Answer answer) implements WorkCommand {}

    /** For a worker: reports that a unit ended without a result. */
    record Failed(int submitter, int unit, WorkMessage.Why why) implements WorkCommand {}

    /** For a worker: reports that the submitter needs no more work. */
    record Over(int submitter) implements WorkCommand {}
}
