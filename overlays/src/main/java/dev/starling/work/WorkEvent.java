package dev.starling.work;

import java.util.List;

/** What a submitter or a worker tells. */
public sealed interface WorkEvent {
    /**
     * Submitter: a unit has an answer, which is the one that has just arrived. It may come again with another one, after {@link Reopened}.
     *
     * @param workers who agree on it
     */
    record Settled(int unit, Answer answer, List<Integer> workers) implements WorkEvent {
        public Settled {
            workers = List.copyOf(workers);
        }
    }

    /** Submitter: the answer rested on somebody who was wrong elsewhere, or somebody else says otherwise. */
    record Reopened(int unit) implements WorkEvent {}

    /** Submitter: nobody has a result for this unit, and no more is tried. */
    record GivenUp(int unit) implements WorkEvent {}

    /** Submitter: two workers differ. */
    record Disputed(int unit) implements WorkEvent {}

    /** Submitter: this worker was wrong and gets nothing more. */
    record Caught(int worker) implements WorkEvent {}

    /** Submitter: every unit is settled or given up. */
    record Finished() implements WorkEvent {}

    /** Worker: begin this unit. */
    record Begin(int submitter, int unit) implements WorkEvent {}

    /** Worker: nobody needs this unit any more, whether it waits, runs or has an answer. */
    record Stop(int submitter, int unit) implements WorkEvent {}

    /** Worker: a submitter has taken a result. */
    record Credited(int submitter, int unit, long credit) implements WorkEvent {}
}
