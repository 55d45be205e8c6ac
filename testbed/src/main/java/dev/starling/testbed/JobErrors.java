package dev.starling.testbed;

import java.util.Collection;
import java.util.Collections;

/** The error messages that both job implementations share. */
final class JobErrors {
    private JobErrors() {}

    static IllegalArgumentException noPeer(int number, Collection<Integer> there) {
        return new IllegalArgumentException("there is no peer " + number + "; there are " + there.size() + " peers"
                + (there.isEmpty()
                        ? ""
                        : ", numbered from " + Collections.min(there) + " to " + Collections.max(there)));
    }

    /** Returns the reason why a job takes no snapshots. */
    static String noSnapshot(MainJob.Settings settings, int channelsMax) {
        return settings.banks()
                ? "cannot take a snapshot of a network that has had more than " + channelsMax / 2
                        + " links; start with fewer peers, or with a topology such as random:3"
                : "no snapshots in this run: it was started without the token transfers that a snapshot records";
    }
}
