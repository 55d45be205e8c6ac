package dev.starling.sim.quic;

import dev.starling.core.Env;
import dev.starling.peer.flow.QuicSettings;

/** The keep-alive and the idle timeout (RFC 9000 §10.1) of one end of a modelled QUIC connection. */
final class IdleTimer {
    private static final long IDLE_NS = QuicSettings.IDLE_TIMEOUT.toNanos();
    private static final long CHECK_NS = IDLE_NS / QuicSettings.CHECKS_PER_TIMEOUT;

    private final boolean dialer;
    private long receivedNs;
    private long restartedNs;
    private boolean sentSinceInput;
    private boolean pinged;
    private long burstsSinceNs;
    private int bursts;

    IdleTimer(boolean dialer) {
        this.dialer = dialer;
    }

    /** Records a packet or an acknowledgement. Times before the latest one have no effect. */
    void received(long atNs) {
        if (atNs > receivedNs) {
            receivedNs = atNs;
            restartedNs = atNs;
            sentSinceInput = false;
            pinged = false;
        }
    }

    void countBurst(long nowNs) {
        if (!isBusy() && nowNs - burstsSinceNs > CHECK_NS) {
            burstsSinceNs = nowNs;
            bursts = 0;
        }
        bursts = Math.min(bursts + 1, QuicSettings.BUSY_BURSTS);
    }

    private boolean isBusy() {
        return dialer && bursts == QuicSettings.BUSY_BURSTS;
    }

    /** The first packet that is sent after an input restarts the timeout. */
    void sent(long nowNs) {
        if (!sentSinceInput) {
            sentSinceInput = true;
            restartedNs = nowNs;
        }
    }

    void pinged() {
        pinged = true;
        bursts = 0;
    }

    /** The real transport checks periodically, so it notices the silence half a period late on average. */
    long pingNs() {
        long quietNs = isBusy()
                ? QuicSettings.BUSY_PERIOD_NS * 3 / 2
                : CHECK_NS * QuicSettings.quietChecksMax(dialer) + CHECK_NS / 2;
        return pinged ? Env.NEVER : receivedNs + quietNs;
    }

    long expiryNs() {
        return restartedNs + IDLE_NS;
    }
}
