package dev.starling.testbed.check;

import dev.starling.snapshot.SnapshotReport;
import java.util.List;

/** The former name of {@link dev.starling.lab.bank.SnapshotChecker}. */
@Deprecated(since = "0.2")
@FunctionalInterface
public interface SnapshotChecker {
    /** Returns a description of each violation, or an empty list if the invariant holds. */
    List<String> violations(SnapshotReport report);
}
