package dev.starling.internal.libp2p.liveness;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import java.util.OptionalLong;

/** Measures the acknowledged rate of a connection while its network path, and not the application, limits it. */
public final class BacklogMeter {
    private long beganNs = Env.NEVER;
    private long beganBytes;

    /**
     * Takes a sample, and returns the rate in bytes per second if it completes a measurement.
     *
     * @param deliveredBytes the total that the peer has acknowledged
     * @param resolutionBytes the progress that a measurement needs, because acknowledgements come in steps. If it takes longer than a
     *     short outage, the result is an upper bound
     */
    public OptionalLong sample(long nowNs, boolean backlogged, long deliveredBytes, long resolutionBytes) {
        long bytes = Math.max(0, deliveredBytes - beganBytes);
        boolean running = backlogged && beganNs != Env.NEVER;
        boolean unresolved = bytes < resolutionBytes;
        if (running && nowNs - beganNs < (unresolved ? Timing.SHORT_OUTAGE_NS : Timing.SAMPLE_NS)) {
            return OptionalLong.empty();
        }
        OptionalLong rate = running
                ? OptionalLong.of((long) (Math.max(bytes, resolutionBytes) * (double) SECOND / (nowNs - beganNs)))
                : OptionalLong.empty();
        beganNs = backlogged ? nowNs : Env.NEVER;
        beganBytes = deliveredBytes;
        return rate;
    }
}
