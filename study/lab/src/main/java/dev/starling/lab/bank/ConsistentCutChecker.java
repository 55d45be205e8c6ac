package dev.starling.lab.bank;

import dev.starling.core.Bytes;
import dev.starling.overlay.snapshot.SnapshotReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks that the cut is consistent, so that nothing was received before it was sent: VC_j[i] ≤ VC_i[i] for all
 * processes i and j. This check does not detect losses in channels.
 */
public record ConsistentCutChecker() implements SnapshotChecker {
    @Override
    public List<String> violations(SnapshotReport report) {
        BankSnapshot banks = new BankSnapshot(report);
        List<String> wrong = new ArrayList<>();
        for (Map.Entry<Bytes, BankState> knowing : banks.states.entrySet()) {
            for (Map.Entry<Bytes, BankState> known : banks.states.entrySet()) {
                long theirs = knowing.getValue().clock().getOrDefault(known.getKey(), 0L);
                long own = known.getValue().clock().getOrDefault(known.getKey(), 0L);
                if (theirs > own) {
                    wrong.add(report.id() + ": " + knowing.getKey().text() + " knows " + theirs + " events of "
                            + known.getKey().text() + ", which had " + own);
                }
            }
        }
        return wrong;
    }
}
