package dev.starling.internal.quic.recovery;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Env;

/**
 * Notices that BBR's model no longer describes the path: each RTT sample exceeds what the window was sized for, and the delivery rate
 * has fallen. Either the bottleneck has slowed down and the sender keeps a queue there, or the path has become longer and the window
 * starves it. BBR's filters would need ten inflated round trips or ten seconds to notice, whereas a ProbeRTT tells the cases apart at once.
 */
final class StandingDelay {
    /** Hosts that are busy add this much delay to a short path. */
    private static final long SLACK_NS = 5 * MS;

    /** The delay must outlast the pauses of radio links and of garbage collectors. */
    private static final long DURATION_NS_MIN = 400 * MS;

    /** The samples of the first round trip began before the change. */
    private static final int ROUNDS_MIN = 2;

    /** A rate that ProbeBW regains with a single probe has not fallen. */
    private static final double FALLEN = 1 / Bbr.PROBE_GAIN;

    /** The lowest RTT of the packets that were sent since the delay began. */
    long rttNs;

    /** The highest delivery rate of those packets. */
    long bytesPerSecond;

    private long sinceNs = Env.NEVER;
    private long sinceRound;
    private long formerBandwidth;

    /**
     * Takes the samples of an ACK frame, and returns whether the model is outdated.
     *
     * @param expectedNs the RTT that the window was sized for
     */
    boolean add(long sampleNs, long rate, long expectedNs, long bandwidth, long round, long nowNs) {
        if (sampleNs <= expectedNs + SLACK_NS) {
            clear();
            return false;
        }
        if (sinceNs == Env.NEVER) {
            formerBandwidth = bandwidth;
        }
        if (sinceNs == Env.NEVER || rate >= FALLEN * formerBandwidth) {
            sinceNs = nowNs;
            sinceRound = round;
            rttNs = Env.NEVER;
            bytesPerSecond = 0;
        }
        if (nowNs - sampleNs >= sinceNs) {
            rttNs = Math.min(rttNs, sampleNs);
            bytesPerSecond = Math.max(bytesPerSecond, rate);
        }
        return bytesPerSecond > 0 && round - sinceRound >= ROUNDS_MIN && nowNs - sinceNs >= DURATION_NS_MIN;
    }

    void clear() {
        sinceNs = Env.NEVER;
    }
}
