package dev.starling.path;

import dev.starling.core.Env;

/**
 * Schedules the padding that this side sends over the relay, so that the remote peer's amplification limit stays
 * slightly ahead of its probes.
 */
final class Payment {
    private final PathConfig config;
    private int owed;
    private long nextNs = Env.NEVER;

    Payment(PathConfig config) {
        this.config = config;
    }

    /** Returns the time at which the next padding message is due. */
    long nextNs() {
        return nextNs;
    }

    /** Starts the padding for the given number of probes that the remote peer is about to send. */
    void begin(int shots, long nowNs) {
        owed = shots == 0 ? 0 : Allowance.price(shots + config.asks());
        nextNs = owed > 0 ? nowNs : Env.NEVER;
    }

    /** Returns the next padding message. */
    PathMessage take(long nowNs) {
        int bytes = Math.min(owed, config.payBytes());
        owed -= bytes;
        nextNs = owed > 0 ? nowNs + config.askNs() : Env.NEVER;
        return new PathMessage.Paid(bytes);
    }
}
