package dev.starling.config;

/**
 * The limits of a TURN server. A user is an account at one IP address, so that people who share a password do not share
 * a quota.
 */
public final class TurnLimits extends ImmutableSettings<TurnLimits> {
    /** The default limits, which allow a thousand allocations. */
    public static final TurnLimits DEFAULT = new TurnLimits();

    private int allocations = 1000;
    private int allocationsPerUser = 128;
    private int peers = 256;
    private long bytesPerSecond = 1L << 20;
    private int lifetimeSecondsMax = 3600;
    private int requestsPerSecond = 100;

    private TurnLimits() {}

    @Override
    protected void validate() {
        if (allocations < 1
                || allocationsPerUser < 1
                || peers < 1
                || bytesPerSecond < 1
                || lifetimeSecondsMax < 1
                || requestsPerSecond < 1) {
            throw new IllegalArgumentException(
                    "every limit of a TURN server must be at least 1, but they are allocations " + allocations
                            + ", allocationsPerUser " + allocationsPerUser + ", peers " + peers + ", bytesPerSecond "
                            + bytesPerSecond
                            + ", lifetimeSecondsMax " + lifetimeSecondsMax + ", requestsPerSecond "
                            + requestsPerSecond);
        }
    }

    /**
     * Returns the maximum number of concurrent allocations, each of which has a socket. At this limit, the IP address
     * that holds the most loses its least recently used one to a client at another address.
     */
    public int allocations() {
        return allocations;
    }

    /** Returns a copy with another value for {@link #allocations()}. */
    public TurnLimits allocations(int value) {
        return with(copy -> copy.allocations = value);
    }

    /** Returns the maximum number of allocations per user; a whole office behind one address may count as one user. */
    public int allocationsPerUser() {
        return allocationsPerUser;
    }

    /** Returns a copy with another value for {@link #allocationsPerUser()}. */
    public TurnLimits allocationsPerUser(int value) {
        return with(copy -> copy.allocationsPerUser = value);
    }

    /** Returns the maximum number of peers per allocation. */
    public int peers() {
        return peers;
    }

    /** Returns a copy with another value for {@link #peers()}. */
    public TurnLimits peers(int value) {
        return with(copy -> copy.peers = value);
    }

    /**
     * Returns the rate limit per user for both directions together. The burst size is one second's worth, and at least
     * 64 KiB, so that the largest datagram can pass. Excess data is dropped.
     */
    public long bytesPerSecond() {
        return bytesPerSecond;
    }

    /** Returns a copy with the given rate limit per user. */
    public TurnLimits bytesPerSecond(long value) {
        return with(copy -> copy.bytesPerSecond = value);
    }

    /** Returns the maximum lifetime of an allocation. */
    public int lifetimeSecondsMax() {
        return lifetimeSecondsMax;
    }

    /** Returns a copy with another value for {@link #lifetimeSecondsMax()}. */
    public TurnLimits lifetimeSecondsMax(int value) {
        return with(copy -> copy.lifetimeSecondsMax = value);
    }

    /** Returns the request rate limit for each /24 or /64; the burst size is four times as large. */
    public int requestsPerSecond() {
        return requestsPerSecond;
    }

    /** Returns a copy with another value for {@link #requestsPerSecond()}. */
    public TurnLimits requestsPerSecond(int value) {
        return with(copy -> copy.requestsPerSecond = value);
    }
}
