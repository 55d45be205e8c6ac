package dev.starling.work;

import java.util.List;

/** What workers and submitters say to each other; see the package. Units have numbers from 0 on. */
public sealed interface WorkMessage {
    /**
     * From a worker: what it has room for, and what it does. A lease that is not in there for a minute is over.
     *
     * @param room how many units it would hold in all; 0 for none now
     * @param held those it holds, begun or not
     */
    record Here(int room, List<Integer> held) implements WorkMessage {
        public Here {
            held = List.copyOf(held);
        }
    }

    /** From a worker: a unit is done. */
    record Result(int unit, Answer answer) implements WorkMessage {}

    /** From a worker: a unit is given back. */
    record Return(int unit, Why why) implements WorkMessage {}

    /** From a submitter: this unit is to be computed. */
    record Lease(int unit) implements WorkMessage {}

    /** From a submitter: this unit is needed no longer. */
    record Drop(int unit) implements WorkMessage {}

    /**
     * From a submitter: a result has arrived.
     *
     * @param credit the steps of all results of this worker that were accepted
     */
    record Thanks(int unit, long credit) implements WorkMessage {}

    /** Why a unit is given back. */
    enum Why {
        /** The computer is needed by its owner; says nothing about the unit. */
        BUSY,
        /** Its process was killed, had too little memory, or took too long. */
        NO_RESULT,
        /** This worker does not run the program. */
        REFUSED
    }
}
