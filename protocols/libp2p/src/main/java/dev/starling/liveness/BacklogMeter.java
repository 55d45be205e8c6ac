package dev.starling.liveness;

import static dev.starling.util.Nanos.SECOND;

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
     * @param resolutionBytes the progress that a measurement needs, because acknowledgements come in steps
     */
    public OptionalLong sample(long nowNs, boolean backlogged, long deliveredBytes, long resolutionBytes) {
        long bytes = deliveredBytes - beganBytes;
        boolean running = backlogged && beganNs != Env.NEVER;
        if (running && (nowNs - beganNs < Timing.SAMPLE_NS || Math.max(0, bytes) < resolutionBytes)) {
            return OptionalLong.empty();
        }
        OptionalLong rate = running
                ? OptionalLong.of((long) (Math.max(0, bytes) * (double) SECOND / (nowNs - beganNs)))
                : OptionalLong.empty();
        beganNs = backlogged ? nowNs : Env.NEVER;
        beganBytes = deliveredBytes;
        return rate;
    }
}
