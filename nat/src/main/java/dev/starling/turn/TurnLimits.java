package dev.starling.turn;

/**
 * What a server lends. A user is a name at one address, so that people who share a password do not share their limits.
 *
 * @param allocations at once, each with a socket
 * @param ofUser of these for one user; an office behind one address may be one
 * @param peers whom one allocation talks to at once
 * @param bytesPerSecond carried for one user, both ways together; as much as in a second at once, the rest is dropped
 * @param secondsMax how long an allocation may be asked for
 * @param requestsPerSecond answered for each /24 or /64; four times as many at once
 */
public record TurnLimits(
        int allocations, int ofUser, int peers, long bytesPerSecond, int secondsMax, int requestsPerSecond) {
    /** A thousand sockets. */
    public static final TurnLimits DEFAULT = new TurnLimits(1000, 128, 256, 1L << 20, 3600, 100);

    public TurnLimits {
        if (allocations < 1
                || ofUser < 1
                || peers < 1
                || bytesPerSecond < 1
                || secondsMax < 1
                || requestsPerSecond < 1) {
            throw new IllegalArgumentException("every limit of a TURN server is at least 1");
        }
    }

    /** The same with another rate. */
    public TurnLimits bytesPerSecond(long value) {
        return new TurnLimits(allocations, ofUser, peers, value, secondsMax, requestsPerSecond);
    }
}
