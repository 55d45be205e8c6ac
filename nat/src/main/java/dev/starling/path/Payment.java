package dev.starling.path;

import dev.starling.core.Env;

/** What this side pays for the datagrams by which the other one looks for it, a little ahead of them. */
final class Payment {
    private final PathConfig config;
    private int owed;
    private long nextNs = Env.NEVER;

    Payment(PathConfig config) {
        this.config = config;
    }

    /** When the next piece is due. */
    long nextNs() {
        return nextNs;
    }

    /** The other side is about to send so many. */
    void begin(int shots, long nowNs) {
        owed = shots == 0 ? 0 : Allowance.price(shots + config.asks());
        nextNs = owed > 0 ? nowNs : Env.NEVER;
    }

    /** The next piece. */
    PathMessage take(long nowNs) {
        int bytes = Math.min(owed, config.payBytes());
        owed -= bytes;
        nextNs = owed > 0 ? nowNs + config.askNs() : Env.NEVER;
        return new PathMessage.Paid(bytes);
    }
}
