package dev.starling.relay;

/**
 * How much a relay carries for one connection.
 *
 * @param seconds how long; 0 for no limit
 * @param bytes how much in each direction; 0 for no limit
 */
public record CircuitLimit(long seconds, long bytes) {
    /** Without any. */
    public static final CircuitLimit NONE = new CircuitLimit(0, 0);

    public CircuitLimit {
        if (seconds < 0 || bytes < 0) {
            throw new IllegalArgumentException("a limit is 0 or more: " + seconds + " s, " + bytes + " bytes");
        }
    }

    /** Whether there is one at all. */
    public boolean limited() {
        return seconds > 0 || bytes > 0;
    }
}
