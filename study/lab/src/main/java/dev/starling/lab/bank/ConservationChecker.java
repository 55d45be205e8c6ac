package dev.starling.lab.bank;

import dev.starling.core.Bytes;
import dev.starling.overlay.snapshot.SnapshotReport;
import java.util.List;
import java.util.Map;

/**
 * Checks that tokens are conserved: the recorded balances and channels add up to the initial total. Transfers to or
 * from unrecorded banks, or over incompletely recorded channels, are corrected for with the banks' own accounts.
 *
 * @param tokensEach the initial balance of each bank
 */
public record ConservationChecker(long tokensEach) implements SnapshotChecker {
    @Override
    public List<String> violations(SnapshotReport report) {
        BankSnapshot banks = new BankSnapshot(report);
        long expected = 0;
        long found = 0;
        for (Map.Entry<Bytes, BankState> bank : banks.states.entrySet()) {
            Bytes self = bank.getKey();
            expected += tokensEach;
            found += bank.getValue().balance();
            for (Map.Entry<Bytes, BankState.Account> each :
                    bank.getValue().accounts().entrySet()) {
                if (banks.complete(self, each.getKey()).isEmpty()) {
                    expected -= each.getValue().sentTokens();
                }
                if (banks.complete(each.getKey(), self).isEmpty()) {
                    expected += each.getValue().receivedTokens();
                }
            }
            for (Bytes other : banks.states.keySet()) {
                found += banks.complete(other, self).stream()
                        .flatMap(channel -> channel.content().stream())
                        .mapToLong(payload -> Transfer.read(payload).amount())
                        .sum();
            }
        }
        return found == expected
                ? List.of()
                : List.of(report.id() + ": " + found + " tokens in states and channels, not " + expected);
    }
}
