package dev.starling.testbed.check;

import dev.starling.snapshot.SnapshotReport;
import java.util.List;

/** The former name of {@link dev.starling.lab.bank.ConsistentCutChecker}. */
@Deprecated(since = "0.2")
@SuppressWarnings("deprecation")
public record Consistency() implements SnapshotChecker {
    @Override
    public List<String> violations(SnapshotReport report) {
        return new dev.starling.lab.bank.ConsistentCutChecker().violations(report);
    }
}
