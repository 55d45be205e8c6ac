package dev.starling.work;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a submitter or a worker is told. */
public sealed interface WorkCommand {
    /**
     * To a submitter: a unit was settled before a restart.
     *
     * @param workers whose answers agreed
     */
    record Recall(int unit, Answer answer, List<Integer> workers) implements WorkCommand {
        public Recall {
            workers = List.copyOf(workers);
        }
    }

    /**
     * To a submitter: a worker had this unit before a restart, and it was not settled.
     *
     * @param answer which waited for a second opinion; null when none had come
     */
    record Unsettled(int unit, int worker, @Nullable Answer answer) implements WorkCommand {}

    /** To a submitter: this worker was caught before a restart. */
    record Distrust(int worker) implements WorkCommand {}

    /** To a worker: so many units may be computed at once; 0 gives all back. */
    record Cores(int count) implements WorkCommand {}

    /** To a worker: a unit that it was to begin has an answer. */
    record Computed(int submitter, int unit, Answer answer) implements WorkCommand {}

    /** To a worker: a unit that it was to begin has come to nothing. */
    record Failed(int submitter, int unit, WorkMessage.Why why) implements WorkCommand {}

    /** To a worker: this submitter needs nothing any more. */
    record Over(int submitter) implements WorkCommand {}
}
