package dev.starling.lab.bank;

import dev.starling.core.Bytes;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** A process that holds tokens and transfers them to other banks. It is not thread-safe. */
public final class TokenBank {
    private final Bytes self;
    private final SortedMap<Bytes, Long> clock = new TreeMap<>();
    private final SortedMap<Bytes, BankState.Account> accounts = new TreeMap<>();
    private long balance;

    /**
     * Creates a bank.
     *
     * @param tokens the initial balance
     */
    public TokenBank(Bytes self, long tokens) {
        this.self = self;
        balance = tokens;
    }

    /** Withdraws tokens and returns the encoded transfer to send to the other bank. */
    public Bytes pay(Bytes to, long amount) {
        if (amount < 1) {
            throw new IllegalArgumentException("a transfer must have at least 1 token, not " + amount);
        }
        balance -= amount;
        clock.merge(self, 1L, Long::sum);
        BankState.Account account = accounts.getOrDefault(to, BankState.NONE).paid(amount);
        accounts.put(to, account);
        return new Transfer(account.sent(), amount, Collections.unmodifiableSortedMap(clock)).bytes();
    }

    /**
     * Deposits the tokens of a transfer, ignoring duplicates.
     *
     * @throws IllegalArgumentException if the payload is not a valid transfer
     */
    public void receive(Bytes from, Bytes payload) {
        Transfer transfer = Transfer.read(payload);
        BankState.Account account = accounts.getOrDefault(from, BankState.NONE);
        if (account.has(transfer.number())) {
            return;
        }
        accounts.put(from, account.withReceived(transfer));
        balance += transfer.amount();
        clock.merge(self, 1L, Long::sum);
        transfer.clock().forEach((name, count) -> clock.merge(name, count, Math::max));
    }

    /** Credits the tokens that another bank sent and a broken channel lost, as if they had arrived in one transfer. */
    public void recoverLost(Bytes from, BankState sender) {
        BankState.Account paid = sender.account(self);
        BankState.Account account = accounts.getOrDefault(from, BankState.NONE);
        long lost = paid.sentTokens() - account.receivedTokens();
        if (lost > 0) {
            accounts.put(from, account.upTo(paid));
            balance += lost;
            clock.merge(self, 1L, Long::sum);
            sender.clock().forEach((name, count) -> clock.merge(name, count, Math::max));
        }
    }

    public long balance() {
        return balance;
    }

    /** Returns the encoded state for a snapshot. */
    public Bytes state() {
        return new BankState(balance, clock, accounts).bytes();
    }
}
