package dev.starling.kad.value;

import dev.starling.core.Bytes;

/** Says which values may stand under the keys of one namespace, so that nobody keeps or believes what anybody could have made up. */
public interface Validator {
    /**
     * Refuses a value that does not belong under the key.
     *
     * @param epochMs calendar time: what has run out is refused, too
     * @throws IllegalArgumentException that says why
     */
    void check(Bytes key, Bytes value, long epochMs);

    /** Whether the first of two values that may both stand there takes the place of the second. */
    boolean isBetter(Bytes value, Bytes than);
}
