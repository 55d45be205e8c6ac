package dev.starling.testbed;

import java.util.Collection;
import java.util.Collections;

/** The error messages that both job implementations share. */
final class JobErrors {
    private JobErrors() {}

    static IllegalArgumentException noPeer(int number, Collection<Integer> there) {
        return new IllegalArgumentException("there is no peer " + number + "; there are " + there.size()
                + (there.isEmpty() ? "" : ", from " + Collections.min(there) + " to " + Collections.max(there)));
    }

    /** Returns the reason why a job takes no snapshots. */
    static String noSnapshot(MainJob.Settings settings, int channelsMax) {
        return settings.banks()
                ? "snapshots are taken of networks that have never had more than " + channelsMax / 2
                        + " links; take fewer peers, or a topology like random:3"
                : "no snapshots in this run: its peers have nothing to pay each other with";
    }
}
