package dev.starling.internal.webrtc.ice;

import dev.starling.core.Env;

/**
 * Limits the unsolicited checks of one agent, which go to signalled addresses that have never responded. The remote
 * peer chooses those addresses, so they could belong to a victim (RFC 8445 §19.5.1).
 *
 * <p>Together, these checks have at most three times the bytes that the remote peer has signalled. The limit counts
 * bytes, because the remote peer can make each check four times as long by its choice of a username fragment.
 */
final class CheckBudget {
    /** The bytes that may be sent for each byte received, as in QUIC (RFC 9000 §8). */
    static final int AMPLIFICATION_MAX = 3;

    private static final int CHECKS_MAX = 100;

    private final Pacer pacer;
    private long creditBytes;
    private int checks;
    private long slotNs = Env.NEVER;

    CheckBudget(Pacer pacer) {
        this.pacer = pacer;
    }

    void signalled(int bytes) {
        creditBytes += (long) AMPLIFICATION_MAX * bytes;
    }

    boolean covers(int checkBytes) {
        return checks < CHECKS_MAX && creditBytes >= checkBytes;
    }

    /** Returns the time before which {@link #take} fails. */
    long earliestNs() {
        return slotNs == Env.NEVER ? 0 : slotNs;
    }

    /** Pays for a check that is covered, or returns false if it must wait until {@link #earliestNs}. */
    boolean take(int checkBytes, long nowNs) {
        if (slotNs == Env.NEVER) {
            slotNs = pacer.reserve(nowNs);
        }
        if (nowNs < slotNs) {
            return false;
        }
        slotNs = Env.NEVER;
        creditBytes -= checkBytes;
        checks++;
        return true;
    }
}
