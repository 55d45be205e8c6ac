package dev.starling.testbed;

import dev.starling.core.Bytes;
import dev.starling.lab.bank.ChannelContentsChecker;
import dev.starling.lab.bank.ConservationChecker;
import dev.starling.lab.bank.ConsistentCutChecker;
import dev.starling.overlay.snapshot.SnapshotReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A snapshot of the testbed's banks, with the results of the invariant checks.
 *
 * @param conserved whether the tokens are conserved and each channel has the expected contents
 * @param consistent whether the cut is consistent, so that nothing was received before it was sent
 * @param violations a description of each violation
 * @param recordedNs the world time in nanoseconds at which each peer recorded its state, by name, excluding peers that
 *     have left
 */
public record SnapshotResult(
        SnapshotReport report,
        boolean conserved,
        boolean consistent,
        List<String> violations,
        Map<Bytes, Long> recordedNs) {
    /** The initial balance of each bank. */
    public static final long TOKENS_EACH = BankPeer.TOKENS;

    /** Copies the list and the map. */
    public SnapshotResult {
        violations = List.copyOf(violations);
        recordedNs = Map.copyOf(recordedNs);
    }

    /** Creates a result without recording times. */
    public SnapshotResult(SnapshotReport report, boolean conserved, boolean consistent, List<String> violations) {
        this(report, conserved, consistent, violations, Map.of());
    }

    /** Checks a report of these banks against all invariants. */
    static SnapshotResult of(SnapshotReport report, List<BankPeer> banks) {
        List<String> lost = new ArrayList<>(new ConservationChecker(TOKENS_EACH).violations(report));
        lost.addAll(new ChannelContentsChecker().violations(report));
        List<String> unsent = new ConsistentCutChecker().violations(report);
        List<String> all = new ArrayList<>(lost);
        all.addAll(unsent);
        return new SnapshotResult(
                report, lost.isEmpty(), unsent.isEmpty(), all, BankPeer.recordedNs(banks, report.id()));
    }
}
