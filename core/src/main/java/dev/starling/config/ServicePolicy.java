package dev.starling.config;

/** Which clients may use a server, and how much bandwidth they have together. */
public final class ServicePolicy extends ImmutableSettings<ServicePolicy> {
    /** The highest total rate, 8 GiB per second. */
    public static final long TOTAL_BYTES_PER_SECOND_MAX = 8L << 30;

    /** Allows every client, without a total limit. */
    public static final ServicePolicy OPEN = new ServicePolicy();

    private AllowList allowed = AllowList.OPEN;
    private long totalBytesPerSecond = 0;

    private ServicePolicy() {}

    @Override
    protected void validate() {
        if (totalBytesPerSecond < 0 || totalBytesPerSecond > TOTAL_BYTES_PER_SECOND_MAX) {
            throw new IllegalArgumentException("the total rate must be from 0 to " + TOTAL_BYTES_PER_SECOND_MAX
                    + " bytes per second, not " + totalBytesPerSecond);
        }
    }

    /** Returns the clients that may use the server. */
    public AllowList allowed() {
        return allowed;
    }

    /** Returns a copy with another value for {@link #allowed()}. */
    public ServicePolicy allowed(AllowList value) {
        return with(copy -> copy.allowed = value);
    }

    /**
     * Returns the limit for the data of all clients together, or 0 for no limit. The clients that want more get equal
     * shares. The burst is one second's worth, and at least the largest message or datagram of the service.
     */
    public long totalBytesPerSecond() {
        return totalBytesPerSecond;
    }

    /** Returns a copy with another value for {@link #totalBytesPerSecond()}. */
    public ServicePolicy totalBytesPerSecond(long value) {
        return with(copy -> copy.totalBytesPerSecond = value);
    }
}
