package dev.starling.testbed.check;

import dev.starling.core.Bytes;
import java.util.SortedMap;

/** The former name of {@link dev.starling.lab.bank.Transfer}. */
@Deprecated(since = "0.2")
public record Transfer(long number, long amount, SortedMap<Bytes, Long> clock) {
    /**
     * Decodes a transfer created by {@link TokenBank#pay}.
     *
     * @throws IllegalArgumentException if the bytes are malformed
     */
    public static Transfer read(Bytes payload) {
        dev.starling.lab.bank.Transfer read = dev.starling.lab.bank.Transfer.read(payload);
        return new Transfer(read.number(), read.amount(), read.clock());
    }
}
