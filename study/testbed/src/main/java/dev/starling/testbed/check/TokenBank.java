package dev.starling.testbed.check;

import dev.starling.core.Bytes;

/** The former name of {@link dev.starling.lab.bank.TokenBank}. */
@Deprecated(since = "0.2")
public final class TokenBank {
    private final dev.starling.lab.bank.TokenBank bank;

    /**
     * Creates a bank.
     *
     * @param tokens the initial balance
     */
    public TokenBank(Bytes self, long tokens) {
        bank = new dev.starling.lab.bank.TokenBank(self, tokens);
    }

    /** Withdraws tokens and returns the encoded transfer to send to the other bank. */
    public Bytes pay(Bytes to, long amount) {
        return bank.pay(to, amount);
    }

    /**
     * Deposits the tokens of a transfer, ignoring duplicates.
     *
     * @throws IllegalArgumentException if the payload is not a valid transfer
     */
    public void receive(Bytes from, Bytes payload) {
        bank.receive(from, payload);
    }

    /** Returns the number of tokens. */
    public long balance() {
        return bank.balance();
    }

    /** Returns the number of duplicate transfers that were ignored. */
    public long repeated() {
        return bank.repeated();
    }

    /** Returns the encoded state for a snapshot. */
    public Bytes state() {
        return bank.state();
    }
}
