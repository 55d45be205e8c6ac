package dev.starling.testbed;

import dev.starling.core.Bytes;
import dev.starling.lab.bank.ChannelContents;
import dev.starling.lab.bank.Conservation;
import dev.starling.lab.bank.Consistency;
import dev.starling.snapshot.SnapshotReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A snapshot of the testbed's banks, checked.
 *
 * @param conserved no token was made or lost, and each channel holds what it has to
 * @param consistent nothing was received that was not sent
 * @param violations in words, where one of these is false
 * @param recordedNs when each peer recorded its state, in nanoseconds of the world, by name; without those who are gone
 */
public record SnapshotResult(
        SnapshotReport report,
        boolean conserved,
        boolean consistent,
        List<String> violations,
        Map<Bytes, Long> recordedNs) {
    /** What each of the testbed's banks begins with. */
    public static final long TOKENS_EACH = BankPeer.TOKENS;

    /** Copies the list and the map. */
    public SnapshotResult {
        violations = List.copyOf(violations);
        recordedNs = Map.copyOf(recordedNs);
    }

    /** One of which nobody knows when the states were recorded. */
    public SnapshotResult(SnapshotReport report, boolean conserved, boolean consistent, List<String> violations) {
        this(report, conserved, consistent, violations, Map.of());
    }

    /** Checks a report of these banks; {@code conserved} says that states and channels add up to what each began with. */
    static SnapshotResult of(SnapshotReport report, List<BankPeer> banks) {
        List<String> lost = new ArrayList<>(new Conservation(TOKENS_EACH).violations(report));
        lost.addAll(new ChannelContents().violations(report));
        List<String> unsent = new Consistency().violations(report);
        List<String> all = new ArrayList<>(lost);
        all.addAll(unsent);
        return new SnapshotResult(
                report, lost.isEmpty(), unsent.isEmpty(), all, BankPeer.recordedNs(banks, report.id()));
    }
}
