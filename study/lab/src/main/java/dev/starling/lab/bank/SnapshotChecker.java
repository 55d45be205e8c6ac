package dev.starling.lab.bank;

import dev.starling.overlay.snapshot.SnapshotReport;
import java.util.List;

/** An invariant of snapshots of {@link TokenBank}s. */
@FunctionalInterface
public interface SnapshotChecker {
    /** Returns a description of each violation, or an empty list if the invariant holds. */
    List<String> violations(SnapshotReport report);
}
