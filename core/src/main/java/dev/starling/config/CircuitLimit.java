package dev.starling.config;

/**
 * The limits that a relay applies to one circuit.
 *
 * @param seconds the maximum duration; 0 for no limit
 * @param bytes the maximum amount of data in each direction; 0 for no limit
 */
public record CircuitLimit(long seconds, long bytes) {
    /** No limits. */
    public static final CircuitLimit NONE = new CircuitLimit(0, 0);

    public CircuitLimit {
        if (seconds < 0 || bytes < 0) {
            throw new IllegalArgumentException(
                    "circuit limits must not be negative: " + seconds + " s, " + bytes + " bytes");
        }
    }

    /** Returns whether the duration or the data is limited. */
    public boolean limited() {
        return seconds > 0 || bytes > 0;
    }
}
