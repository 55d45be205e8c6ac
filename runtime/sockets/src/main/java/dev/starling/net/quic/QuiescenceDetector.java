package dev.starling.net.quic;

import dev.starling.core.Env;
import io.netty.handler.codec.quic.QuicConnectionPathStats;

/**
 * Detects when all sent data has been acknowledged. quiche does not report acknowledgements, but while one is missing
 * it retransmits within a probe timeout (RFC 9002 §6.2). A connection that has sent nothing for longer has no data in
 * flight.
 */
final class QuiescenceDetector {
    /** The remote peer's maximum ACK delay of 25 ms, and as much again for busy event loops. */
    private static final long SLACK_NS = 50_000_000L;

    /** The smoothed RTT plus four times its variance, which starts at half the RTT. */
    private static final int ROUND_TRIPS = 3;
    /** The upper bound of the wait. Each lost probe doubles the probe timeout. */
    private static final long WAIT_NS_MAX = 2_000_000_000L;

    private final ActivePath path;
    private long sentPackets = -1;
    private long waitNs;
    private long deadlineNs = Env.NEVER;
    private boolean settled;

    QuiescenceDetector(ActivePath path) {
        this.path = path;
    }

    long rttNs() {
        QuicConnectionPathStats now = path.stats();
        return now == null ? 0 : now.rtt();
    }

    /** Returns the time within which a loss is detected. */
    long probeTimeoutNs() {
        return probeTimeoutNs(rttNs());
    }

    private static long probeTimeoutNs(long rttNs) {
        return ROUND_TRIPS * rttNs + SLACK_NS;
    }

    /**
     * Tests whether the connection is quiescent. The caller starts asking after its last write, and asks again at
     * {@link #deadlineNs}.
     */
    boolean isSettled(long nowNs) {
        if (settled || (deadlineNs != Env.NEVER && nowNs < deadlineNs)) {
            return settled;
        }
        QuicConnectionPathStats now = path.stats();
        if (now == null || now.sent() == sentPackets) {
            settled = true;
            deadlineNs = Env.NEVER;
            return true;
        }
        long first = probeTimeoutNs(now.rtt());
        waitNs = sentPackets < 0 ? first : Math.min(Math.max(first, 2 * waitNs), WAIT_NS_MAX);
        sentPackets = now.sent();
        deadlineNs = nowNs + waitNs;
        return false;
    }

    long deadlineNs() {
        return deadlineNs;
    }

    /** Returns the result of the last test. */
    boolean isSettled() {
        return settled;
    }
}
