package dev.starling.internal.programs.work;

import java.util.List;

/**
 * A message between a worker and a submitter; the package documentation shows the exchange. Units are numbered from 0.
 */
public sealed interface WorkMessage {
    /**
     * A worker's heartbeat with its capacity and its units. A lease expires if it is not listed for a minute.
     *
     * @param room the total number of units that the worker is willing to hold, or 0 if it currently accepts none
     * @param held the unfinished units that it holds, whether started or not
     */
    record Here(int room, List<Integer> held) implements WorkMessage {
        public Here {
            held = List.copyOf(held);
        }
    }

    /** A worker's result for a unit. */
    record Result(int unit, Answer answer) implements WorkMessage {}

    /** A worker returns a unit without a result. */
    record Return(int unit, Why why) implements WorkMessage {}

    /** A submitter leases a unit to the worker. */
    record Lease(int unit) implements WorkMessage {}

    /** A submitter revokes a unit that it no longer needs. */
    record Drop(int unit) implements WorkMessage {}

    /**
     * A submitter's acknowledgement of a result or a returned unit.
     *
     * @param credit the total number of steps of the worker's accepted results
     */
    record Thanks(int unit, long credit) implements WorkMessage {}

    /** The reason why a worker returns a unit. */
    enum Why {
        /** The machine is needed by its owner. The unit is not at fault. */
        BUSY,
        /** The unit's process was killed, ran out of memory or timed out. */
        NO_RESULT,
        /** The worker refuses to run the program. */
        REFUSED
    }
}
