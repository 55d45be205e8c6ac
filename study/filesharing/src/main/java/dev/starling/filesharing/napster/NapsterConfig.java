package dev.starling.filesharing.napster;

import java.time.Duration;

/**
 * The capacity and limits of a Napster server.
 *
 * @param serviceTime the time to process one request, which may be zero; requests are processed sequentially
 * @param queueMax the maximum number of queued requests; further ones are refused
 * @param usersMax the maximum number of logged-in users
 * @param filesPerUserMax the maximum number of files that a user may share; opennap allows 5,000
 * @param resultsMax the maximum number of results of a search; 100 by default
 */
public record NapsterConfig(Duration serviceTime, int queueMax, int usersMax, int filesPerUserMax, int resultsMax) {
    /** A server that processes requests without delay. */
    public static final NapsterConfig DEFAULT = new NapsterConfig(Duration.ZERO, 10_000, 1_000_000, 5_000, 100);

    public NapsterConfig {
        if (serviceTime.isNegative() || queueMax < 1 || usersMax < 1 || filesPerUserMax < 1 || resultsMax < 1) {
            throw new IllegalArgumentException(
                    "the service time must not be negative and the limits must be at least 1, not serviceTime "
                            + serviceTime + ", queueMax " + queueMax + ", usersMax " + usersMax + ", filesPerUserMax "
                            + filesPerUserMax + ", resultsMax " + resultsMax);
        }
    }

    /** Returns a copy with the given service time and queue capacity. */
    public NapsterConfig service(Duration each, int queue) {
        return new NapsterConfig(each, queue, usersMax, filesPerUserMax, resultsMax);
    }
}
