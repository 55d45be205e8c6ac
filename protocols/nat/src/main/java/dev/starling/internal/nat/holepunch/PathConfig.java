package dev.starling.internal.nat.holepunch;

import static dev.starling.internal.core.util.Nanos.MS;

/**
 * The configuration of a traversal attempt. Times are in nanoseconds.
 *
 * @param reflectNs the timeout for the reflectors' responses
 * @param sampleNs the same timeout for the sockets that sample the port assignment
 * @param searchNs the timeout of the search for a path
 * @param settleNs the time to wait for responses after the last probe of a spray
 * @param checkIntervalNs the interval between checks to the remote peer's observed endpoint
 * @param checks the number of checks at that interval, after which the interval is 16 times as long; a path that is not
 *     found by then needs a spray
 * @param probeIntervalNs the interval between the probes of a spray; 1,000 per second stay below the port scan thresholds of
 *     firewalls
 * @param blockProbeIntervalNs the same interval if both sides use small port blocks, which takes more probes
 * @param paddingBytes the padding sent every {@code checkIntervalNs} to raise the remote peer's amplification limit; three times this
 *     amount exceeds what that peer sends in the interval
 * @param messageNs the timeout for a message from the remote peer
 */
public record PathConfig(
        long reflectNs,
        long sampleNs,
        long searchNs,
        long settleNs,
        long checkIntervalNs,
        int checks,
        long probeIntervalNs,
        long blockProbeIntervalNs,
        int paddingBytes,
        long messageNs) {
    /** The default configuration. */
    public static final PathConfig DEFAULT =
            new PathConfig(600 * MS, 400 * MS, 4_000 * MS, 1_000 * MS, 50 * MS, 8, MS, 4 * MS / 5, 1_100, 5_000 * MS);

    /** Checks the bounds. */
    public PathConfig {
        if (reflectNs < 1 || sampleNs < 1 || searchNs < 1 || checkIntervalNs < 1 || checks < 1 || messageNs < 1) {
            throw new IllegalArgumentException("the timeouts and the number of checks must be positive");
        }
        if (paddingBytes < 1 || paddingBytes > PathMessage.INITIAL_PADDING_BYTES) {
            throw new IllegalArgumentException(
                    "the padding per message must be 1 to " + PathMessage.INITIAL_PADDING_BYTES + " bytes");
        }
        if (probeIntervalNs < MS / 2 || blockProbeIntervalNs < MS / 2) {
            throw new IllegalArgumentException("the probe rate must not exceed 2,000 per second");
        }
    }
}
