package dev.starling.lab.bank;

import dev.starling.core.Bytes;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The state of a bank as recorded in a snapshot.
 *
 * @param balance the number of tokens, which may be negative
 * @param clock the bank's vector clock
 * @param accounts the bank's account with each other bank
 */
public record BankState(long balance, SortedMap<Bytes, Long> clock, SortedMap<Bytes, Account> accounts) {
    /** The account of two banks that have exchanged nothing. */
    static final Account NONE = new Account(0, 0, 0, 0, Collections.emptySortedSet());

    /**
     * The transfers between two banks, as seen by one of them.
     *
     * @param sent the number of transfers sent
     * @param receivedUpTo the number up to which all transfers have been received
     * @param receivedBeyond the higher numbers that have been received
     */
    public record Account(
            long sent, long sentTokens, long receivedTokens, long receivedUpTo, SortedSet<Long> receivedBeyond) {
        /** Returns whether the transfer with this number has been received. */
        public boolean has(long number) {
            return number <= receivedUpTo || receivedBeyond.contains(number);
        }

        Account paid(long tokens) {
            return new Account(sent + 1, sentTokens + tokens, receivedTokens, receivedUpTo, receivedBeyond);
        }

        /** Returns this account as it would be after receiving everything that the other bank has sent. */
        Account upTo(Account theirs) {
            return new Account(sent, sentTokens, theirs.sentTokens(), theirs.sent(), Collections.emptySortedSet());
        }

        Account withReceived(Transfer transfer) {
            TreeSet<Long> beyond = new TreeSet<>(receivedBeyond);
            beyond.add(transfer.number());
            long upTo = receivedUpTo;
            while (beyond.remove(upTo + 1)) {
                upTo++;
            }
            return new Account(sent, sentTokens, receivedTokens + transfer.amount(), upTo, beyond);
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
        BankCodec.In in = new BankCodec.In(state);
        long gained = in.number();
        long debt = in.number();
        SortedMap<Bytes, Long> clock = in.clock();
        SortedMap<Bytes, Account> accounts = new TreeMap<>();
        for (long left = in.number(); left > 0; left--) {
            Bytes other = in.bytes();
            accounts.put(other, new Account(in.number(), in.number(), in.number(), in.number(), in.numbers()));
        }
        in.end();
        return new BankState(gained - debt, clock, accounts);
    }

    Bytes bytes() {
        BankCodec.Out out = new BankCodec.Out()
                .number(Math.max(0, balance))
                .number(Math.max(0, -balance))
                .clock(clock)
                .number(accounts.size());
        accounts.forEach((other, account) -> out.bytes(other)
                .number(account.sent())
                .number(account.sentTokens())
                .number(account.receivedTokens())
                .number(account.receivedUpTo())
                .numbers(account.receivedBeyond()));
        return out.bytes();
    }
}
