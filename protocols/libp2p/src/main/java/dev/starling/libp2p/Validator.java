package dev.starling.libp2p;

import dev.starling.core.Bytes;

/** Validates the DHT values of one key namespace, so that nodes neither store nor accept forged values. */
public interface Validator {
    /**
     * Checks that a value is valid for its key.
     *
     * @param epochMs the wall-clock time, for rejecting expired values
     * @throws IllegalArgumentException if the value is invalid; the message gives the reason
     */
    void check(Bytes key, Bytes value, long epochMs);

    /** Returns whether {@code value} supersedes {@code than}. Both values are valid. */
    boolean isBetter(Bytes value, Bytes than);
}
