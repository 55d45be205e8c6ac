package dev.starling.lab.bank;

import dev.starling.core.Bytes;
import java.util.SortedMap;

/**
 * A transfer of tokens between two banks.
 *
 * @param number the sequence number for this pair of banks, starting at 1, which identifies duplicates
 * @param amount the number of tokens, at least 1
 * @param clock the sender's vector clock
 */
public record Transfer(long number, long amount, SortedMap<Bytes, Long> clock) {
    /**
     * Decodes a transfer created by {@link TokenBank#pay}.
     *
     * @throws IllegalArgumentException if the bytes are malformed
     */
    public static Transfer read(Bytes payload) {
        BankCodec.In in = new BankCodec.In(payload);
        Transfer transfer = new Transfer(in.number(), in.number(), in.clock());
        in.end();
        return transfer;
    }

    Bytes bytes() {
        return new BankCodec.Out().number(number).number(amount).clock(clock).bytes();
    }
}
