package dev.starling.internal.nat.holepunch;

import dev.starling.core.Env;

/**
 * Schedules the padding that this side sends over the relay, so that the remote peer's amplification limit stays
 * slightly ahead of its probes.
 */
final class AmplificationPadding {
    private final PathConfig config;
    private int remainingBytes;
    private long nextNs = Env.NEVER;

    AmplificationPadding(PathConfig config) {
        this.config = config;
    }

    /** Returns the time at which the next padding message is due. */
    long nextNs() {
        return nextNs;
    }

    /** Starts the padding for the given number of probes that the remote peer is about to send. */
    void begin(int probes, long nowNs) {
        remainingBytes = probes == 0 ? 0 : AmplificationLimit.bytesRequiredFor(probes + config.checks());
        nextNs = remainingBytes > 0 ? nowNs : Env.NEVER;
    }

    /** Returns the next padding message. */
    PathMessage take(long nowNs) {
        int bytes = Math.min(remainingBytes, config.paddingBytes());
        remainingBytes -= bytes;
        nextNs = remainingBytes > 0 ? nowNs + config.checkIntervalNs() : Env.NEVER;
        return new PathMessage.Padding(bytes);
    }
}
