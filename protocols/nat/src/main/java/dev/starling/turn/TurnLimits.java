package dev.starling.turn;

/**
 * The limits of a TURN server. A user is an account at one IP address, so that people who share a password do not share
 * a quota.
 *
 * @param allocations the maximum number of concurrent allocations, each of which has a socket. At this limit, the
 *     IP address that holds the most loses its least recently used one to a client at another address
 * @param ofUser the maximum number of allocations per user; a whole office behind one address may count as one user
 * @param peers the maximum number of peers per allocation
 * @param bytesPerSecond the rate limit per user for both directions together. The burst size is one second's worth, and
 *     at least 64 KiB, so that the largest datagram can pass. Excess data is dropped
 * @param secondsMax the maximum lifetime of an allocation
 * @param requestsPerSecond the request rate limit for each /24 or /64; the burst size is four times as large
 */
public record TurnLimits(
        int allocations, int ofUser, int peers, long bytesPerSecond, int secondsMax, int requestsPerSecond) {
    /** The default limits, which allow a thousand allocations. */
    public static final TurnLimits DEFAULT = new TurnLimits(1000, 128, 256, 1L << 20, 3600, 100);

    public TurnLimits {
        if (allocations < 1
                || ofUser < 1
                || peers < 1
                || bytesPerSecond < 1
                || secondsMax < 1
                || requestsPerSecond < 1) {
            throw new IllegalArgumentException(
                    "every limit of a TURN server must be at least 1, but they are allocations " + allocations
                            + ", ofUser " + ofUser + ", peers " + peers + ", bytesPerSecond " + bytesPerSecond
                            + ", secondsMax " + secondsMax + ", requestsPerSecond " + requestsPerSecond);
        }
    }

    /** Returns a copy with the given rate limit per user. */
    public TurnLimits bytesPerSecond(long value) {
        return new TurnLimits(allocations, ofUser, peers, value, secondsMax, requestsPerSecond);
    }
}
