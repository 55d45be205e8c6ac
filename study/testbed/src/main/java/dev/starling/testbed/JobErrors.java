package dev.starling.testbed;

import dev.starling.overlay.snapshot.SnapshotReport;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;

/** The error messages that both job implementations share. */
final class JobErrors {
    private JobErrors() {}

    static IllegalArgumentException noPeer(int number, Collection<Integer> there) {
        if (!there.isEmpty() && number >= 0 && number < Collections.max(there)) {
            return new IllegalArgumentException(
                    "there is no peer " + number + "; it has stopped, so give the number of a running peer");
        }
        return new IllegalArgumentException("there is no peer " + number + "; there are " + there.size() + " peers"
                + (there.isEmpty()
                        ? ""
                        : ", numbered from " + Collections.min(there) + " to " + Collections.max(there)));
    }

    /** Returns the reason why a snapshot of this many peers counts as failed, or empty if it does not. */
    static Optional<String> ofSnapshot(Optional<SnapshotResult> taken, int peers) {
        if (taken.isEmpty()) {
            return Optional.of("a snapshot did not finish in time");
        }
        if (!taken.get().violations().isEmpty()) {
            return Optional.of("a snapshot violates an invariant: "
                    + taken.get().violations().getFirst());
        }
        SnapshotReport report = taken.get().report();
        int recorded = report.processes().size();
        if (recorded == peers) {
            return Optional.empty();
        }
        String cause = recorded > peers
                ? "peers joined while it was taken"
                : report.missing().containsValue(SnapshotReport.Reason.LATE)
                        ? "records did not arrive in time"
                        : "no open channel led to the others";
        return Optional.of("a snapshot recorded " + recorded + " of " + peers + " peers, because " + cause);
    }

    /** Returns the reason why a job takes no snapshots. */
    static String noSnapshot(MainJob.Settings settings, int channelsMax) {
        return settings.banks()
                ? "cannot take a snapshot of a network that has had more than " + channelsMax / 2
                        + " links; start with fewer peers, or with a topology such as random:3"
                : "no snapshots in this run: it was started without the token transfers that a snapshot records";
    }
}
