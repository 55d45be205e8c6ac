package dev.starling.lab.crowd;

/**
 * The loss and latency model of a {@link Crowd}.
 *
 * @param loss the fraction of messages that are lost independently, from 0 to 1
 * @param latencyTicksMin the minimum latency in ticks
 * @param latencyTicksMax the maximum latency in ticks; each message's latency is drawn uniformly
 */
public record Links(double loss, int latencyTicksMin, int latencyTicksMax) {
    /** A lossless model in which every message arrives in the next tick. */
    public static final Links UNIT = new Links(0, 1, 1);

    public Links {
        if (!(loss >= 0 && loss <= 1)) {
            throw new IllegalArgumentException("loss must be between 0 and 1, not " + loss);
        }
        if (latencyTicksMin < 1 || latencyTicksMax < latencyTicksMin) {
            throw new IllegalArgumentException(
                    "latencies must satisfy 1 <= min <= max ticks, not " + latencyTicksMin + ".." + latencyTicksMax);
        }
    }

    /** Returns a copy with another fraction of loss. */
    public Links loss(double share) {
        return new Links(share, latencyTicksMin, latencyTicksMax);
    }
}
