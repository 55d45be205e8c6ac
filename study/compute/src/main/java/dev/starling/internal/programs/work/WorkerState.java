package dev.starling.internal.programs.work;

import java.util.ArrayList;
import java.util.List;

/** The state that a submitter holds for one worker. */
final class WorkerState {
    final int number;
    final boolean local;
    final List<UnitLease> leases = new ArrayList<>();
    /** The units for which the worker has reported a result. */
    final List<WorkUnit> answered = new ArrayList<>();

    /**
     * The worker's location (see {@link Workers#place}). After a restart of the submitter, it is unknown until the
     * worker reconnects.
     */
    long location;
    /** The number of units that the worker has returned without a result since its last result. */
    int failures;
    /** The time until which the worker gets no units if it has too many failures. */
    long backoffUntilNs;

    /** The number of units that the worker is willing to hold. */
    int capacity;

    long lastSeenNs;
    /** The number of results that other workers have confirmed since the worker was last wrong. */
    int confirmed;

    int faults;
    long credit;
    /** Whether the worker gets no more units, because it was wrong or refuses the program. */
    boolean excluded;

    WorkerState(int number, boolean local, long location) {
        this.number = number;
        this.local = local;
        this.location = location;
    }

    boolean hasCapacity() {
        return !excluded && leases.size() < capacity;
    }
}
