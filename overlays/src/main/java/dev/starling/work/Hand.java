package dev.starling.work;

import java.util.ArrayList;
import java.util.List;

/** The state that a submitter holds for one worker. */
final class Hand {
    final int number;
    final boolean own;
    final List<LentUnit> leases = new ArrayList<>();
    /** The units for which the worker has reported a result. */
    final List<Unit> answered = new ArrayList<>();

    /**
     * The worker's location (see {@link Workers#place}). After a restart of the submitter, it is unknown until the
     * worker reconnects.
     */
    long place;
    /** The number of units that the worker has returned without a result since its last result. */
    int failures;
    /** The time until which the worker gets no units if it has too many failures. */
    long restsUntilNs;

    /** The number of units that the worker is willing to hold. */
    int room;

    long heardNs;
    /** The number of results that other workers have confirmed since the worker was last wrong. */
    int confirmed;

    int faults;
    long credit;
    /** Whether the worker gets no more units, because it was wrong or refuses the program. */
    boolean out;

    Hand(int number, boolean own, long place) {
        this.number = number;
        this.own = own;
        this.place = place;
    }

    boolean hasRoom() {
        return !out && leases.size() < room;
    }
}
