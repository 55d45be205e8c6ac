package dev.starling.testbed.check;

import dev.starling.core.Bytes;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/** The former name of {@link dev.starling.lab.bank.BankState}. */
@Deprecated(since = "0.2")
public record BankState(long balance, SortedMap<Bytes, Long> clock, SortedMap<Bytes, Account> accounts) {
    private static final Account NONE = new Account(0, 0, 0, 0, Collections.emptySortedSet());

    /** The transfers between two banks, as seen by one of them. */
    public record Account(
            long sent, long sentTokens, long receivedTokens, long receivedUpTo, SortedSet<Long> receivedBeyond) {
        /** Returns whether the transfer with this number has been received. */
        public boolean has(long number) {
            return number <= receivedUpTo || receivedBeyond.contains(number);
        }
    }

    /** Returns the account with another bank, or an empty account if they have exchanged nothing. */
    public Account account(Bytes other) {
        return accounts.getOrDefault(other, NONE);
    }

    /**
     * Decodes a state.
     *
     * @throws IllegalArgumentException if the bytes are malformed
     */
    public static BankState read(Bytes state) {
        dev.starling.lab.bank.BankState read = dev.starling.lab.bank.BankState.read(state);
        SortedMap<Bytes, Account> accounts = new TreeMap<>();
        read.accounts()
                .forEach((other, with) -> accounts.put(
                        other,
                        new Account(
                                with.sent(),
                                with.sentTokens(),
                                with.receivedTokens(),
                                with.receivedUpTo(),
                                with.receivedBeyond())));
        return new BankState(read.balance(), read.clock(), accounts);
    }
}
