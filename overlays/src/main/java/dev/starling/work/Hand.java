package dev.starling.work;

import java.util.ArrayList;
import java.util.List;

/** A worker as the submitter knows it. */
final class Hand {
    final int number;
    final boolean own;
    final List<LentUnit> leases = new ArrayList<>();
    /** Those it has given an answer to. */
    final List<Unit> answered = new ArrayList<>();

    /** Not known of those from before a restart until they are back. */
    long place;
    /** Units given back without a result since its last answer. */
    int failures;
    /** It gets nothing before this time, once it has too many failures. */
    long restsUntilNs;

    /** How many it would hold. */
    int room;

    long heardNs;
    /** Answers that others have confirmed since it was wrong the last time. */
    int confirmed;

    int faults;
    long credit;
    /** It gets nothing more: it was wrong, or does not run the program. */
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
