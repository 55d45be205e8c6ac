package dev.starling.admission;

/**
 * Which clients may use a server, and how much bandwidth they have together.
 *
 * @param allowed the clients that may use the server
 * @param totalBytesPerSecond the limit for the data of all clients together, or 0 for no limit. The burst is one second's
 *     worth, and at least the largest message or datagram of the service
 */
public record ServicePolicy(AllowList allowed, long totalBytesPerSecond) {
    /** The highest total rate, 8 GiB per second. */
    public static final long TOTAL_BYTES_PER_SECOND_MAX = 8L << 30;

    /** Allows every client, without a total limit. */
    public static final ServicePolicy OPEN = new ServicePolicy(AllowList.OPEN, 0);

    public ServicePolicy {
        if (totalBytesPerSecond < 0 || totalBytesPerSecond > TOTAL_BYTES_PER_SECOND_MAX) {
            throw new IllegalArgumentException("the total rate must be from 0 to " + TOTAL_BYTES_PER_SECOND_MAX
                    + " bytes per second, not " + totalBytesPerSecond);
        }
    }
}
