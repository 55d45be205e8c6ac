package dev.starling.quic.recovery;

import static dev.starling.util.Nanos.MS;
import static dev.starling.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.quic.wire.PacketHeader;

/**
 * The congestion controller. It follows version 1 of BBR, which paces at the measured bandwidth and so holds its rate under random loss.
 *
 * <p>From version 2 (draft-cardwell-iccrg-bbr-congestion-control-02), it takes the gain of Startup, the allowance for aggregated
 * acknowledgments, the milder ProbeRTT, and a ceiling on the bytes in flight after a round trip with heavy loss. The threshold for that
 * is 15 % instead of 2 %, which lossy radio links exceed without any congestion.
 */
final class Bbr {
    static final int INITIAL_WINDOW_BYTES = 10 * PacketHeader.BASE_DATAGRAM_BYTES;

    private static final int PACKET_BYTES = 1500;
    private static final int WINDOW_BYTES_MIN = 4 * PACKET_BYTES;
    private static final double STARTUP_GAIN = 2.77;
    private static final double WINDOW_GAIN = 2;
    private static final double PROBE_GAIN = 1.25;
    private static final double[] CYCLE_GAINS = {PROBE_GAIN, 0.75, 1, 1, 1, 1, 1, 1};
    private static final double GROWTH = 1.15;
    private static final int FIRST_CRUISE_PHASE = 2;
    private static final int DRAIN_RTTS_MAX = 4;
    private static final double PACING_MARGIN = 0.99;
    private static final int PLATEAU_ROUNDS = 3;
    private static final long MIN_RTT_LIFETIME_NS = 10 * SECOND;
    private static final long PROBE_RTT_NS = 200 * MS;
    private static final long AGGREGATION_NS_MAX = 100 * MS;
    private static final double HEAVY_LOSS = 0.15;
    private static final int HEAVY_LOSS_BYTES_MIN = 6 * PACKET_BYTES;
    private static final int OVERFLOW_BYTES_MIN = 32 * PACKET_BYTES;
    private static final double BETA = 0.7;
    private static final long NO_CEILING = Long.MAX_VALUE;

    private enum Mode {
        STARTUP,
        DRAIN,
        PROBE_BW,
        PROBE_RTT
    }

    final DeliveryRate delivery = new DeliveryRate();

    private final MaxFilter bandwidth = new MaxFilter();
    private final MaxFilter extraAcked = new MaxFilter();
    private Mode mode = Mode.STARTUP;
    private long windowBytes = INITIAL_WINDOW_BYTES;
    private long ceilingBytes = NO_CEILING;
    private long minRttNs = Env.NEVER;
    private long minRttMeasuredNs;

    private long round;
    private long roundStartBytes;
    private long roundLostBytes;

    private boolean pipeFilled;
    private long plateauBandwidth;
    private int plateauRounds;

    private int phase;
    private long phaseStartNs;
    private long probedBandwidth;
    private long probeRttEndNs;
    private long probeRttRound;
    private long aggregationStartNs;
    private long aggregatedBytes;

    long windowBytes() {
        return mode == Mode.PROBE_RTT ? Math.min(windowBytes, probeRttBytes()) : windowBytes;
    }

    /** Returns the pacing rate in bytes per second. */
    double pacingRate(long smoothedRttNs) {
        double rate = PACING_MARGIN * bandwidth.get();
        double perRtt = (double) SECOND / smoothedRttNs;
        double paced = switch (mode) {
            case STARTUP -> STARTUP_GAIN * Math.max(rate, INITIAL_WINDOW_BYTES * perRtt);
            case DRAIN -> rate / STARTUP_GAIN;
            case PROBE_BW -> CYCLE_GAINS[phase] * rate;
            case PROBE_RTT -> rate;
        };
        // Samples that span an outage are close to zero. The floor is NewReno's minimum window.
        return Math.max(paced, 2 * PACKET_BYTES * perRtt);
    }

    void onLost(int bytes) {
        roundLostBytes += bytes;
    }

    /** Falls to the minimum window (RFC 9002 §7.6.2), and searches for the bandwidth again. */
    void onPersistentCongestion() {
        windowBytes = 2 * PACKET_BYTES;
        mode = Mode.STARTUP;
        pipeFilled = false;
        plateauBandwidth = 0;
        roundLostBytes = 0;
    }

    /** Updates the model after the acknowledged and the lost packets of an ACK frame have been reported. */
    void onAck(long ackedBytes, long rttNs, long bytesInFlight, Env<?> env) {
        long nowNs = env.nowNs();
        boolean roundEnded = delivery.priorBytes >= roundStartBytes;
        round += roundEnded ? 1 : 0;
        long sample = delivery.bytesPerSecond();
        if (!delivery.applicationLimited || sample > bandwidth.get()) {
            bandwidth.add(round, sample);
        }
        updateMinRtt(rttNs, bytesInFlight + ackedBytes, nowNs);
        updateAggregation(ackedBytes, nowNs);
        if (roundEnded) {
            endRound();
        }
        switch (mode) {
            case STARTUP -> mode = pipeFilled ? Mode.DRAIN : Mode.STARTUP;
            case DRAIN -> {
                if (bytesInFlight <= inFlightTarget(1)) {
                    enterProbeBw(env);
                }
            }
            case PROBE_BW -> advanceCycle(bytesInFlight + ackedBytes, nowNs);
            case PROBE_RTT -> probeRtt(bytesInFlight, env);
        }
        updateWindow(ackedBytes);
    }

    private void updateMinRtt(long rttNs, long priorInFlight, long nowNs) {
        boolean expired = minRttNs != Env.NEVER && nowNs - minRttMeasuredNs > MIN_RTT_LIFETIME_NS;
        // A sender with little in flight has no queue to drain.
        if (expired && mode != Mode.PROBE_RTT && priorInFlight > probeRttBytes()) {
            mode = Mode.PROBE_RTT;
            probeRttEndNs = Env.NEVER;
        }
        if (rttNs < minRttNs || expired) {
            minRttNs = rttNs;
            minRttMeasuredNs = nowNs;
        }
    }

    private void updateAggregation(long ackedBytes, long nowNs) {
        long expected = bytesIn(nowNs - aggregationStartNs);
        if (aggregatedBytes <= expected) {
            aggregatedBytes = 0;
            aggregationStartNs = nowNs;
            expected = 0;
        }
        aggregatedBytes += ackedBytes;
        extraAcked.add(round, Math.min(aggregatedBytes - expected, windowBytes));
    }

    private void endRound() {
        long delivered = delivery.deliveredBytes - roundStartBytes;
        if (roundLostBytes >= HEAVY_LOSS_BYTES_MIN && roundLostBytes > HEAVY_LOSS * (delivered + roundLostBytes)) {
            ceilingBytes = Math.max(delivered, (long) (BETA * Math.min(windowBytes, inFlightTarget(1))));
            // A sender that pauses briefly in every round trip has only application-limited samples, and must still
            // leave Startup.
            pipeFilled |= !delivery.applicationLimited || roundLostBytes >= OVERFLOW_BYTES_MIN;
        } else if (ceilingBytes != NO_CEILING) {
            ceilingBytes = ceilingBytes > 2 * windowBytes ? NO_CEILING : (long) (PROBE_GAIN * ceilingBytes);
        }
        if (!pipeFilled && !delivery.applicationLimited) {
            if (bandwidth.get() >= PROBE_GAIN * plateauBandwidth) {
                plateauBandwidth = bandwidth.get();
                plateauRounds = 0;
            } else {
                pipeFilled = ++plateauRounds >= PLATEAU_ROUNDS;
            }
        }
        roundStartBytes = delivery.deliveredBytes;
        roundLostBytes = 0;
    }

    /** Starts at a random phase, so that competing flows do not probe at the same time. */
    private void enterProbeBw(Env<?> env) {
        mode = Mode.PROBE_BW;
        probedBandwidth = bandwidth.get();
        phase = FIRST_CRUISE_PHASE + Math.floorMod(env.random().nextInt(), CYCLE_GAINS.length - FIRST_CRUISE_PHASE);
        phaseStartNs = env.nowNs();
    }

    private void advanceCycle(long priorInFlight, long nowNs) {
        double gain = CYCLE_GAINS[phase];
        boolean over = nowNs - phaseStartNs > minRttNs;
        if (gain > 1) {
            over &= roundLostBytes > 0 || priorInFlight >= inFlightTarget(gain);
        } else if (gain < 1) {
            // Version 1 drains for only one round trip. The queue that remains would starve a flow that starts later.
            over = priorInFlight <= inFlightTarget(1) || nowNs - phaseStartNs > DRAIN_RTTS_MAX * minRttNs;
        }
        if (over) {
            // After a successful probe, the next one follows at once. Version 1 would need 80 round trips for a tenfold
            // rate.
            boolean growing = phase >= FIRST_CRUISE_PHASE && bandwidth.get() > GROWTH * probedBandwidth;
            phase = growing ? 0 : (phase + 1) % CYCLE_GAINS.length;
            if (phase == 0) {
                probedBandwidth = bandwidth.get();
            }
            phaseStartNs = nowNs;
        }
    }

    private void probeRtt(long bytesInFlight, Env<?> env) {
        delivery.onApplicationLimited(bytesInFlight);
        if (probeRttEndNs == Env.NEVER && bytesInFlight <= probeRttBytes()) {
            probeRttEndNs = env.nowNs() + PROBE_RTT_NS;
            probeRttRound = round;
        } else if (env.nowNs() >= probeRttEndNs && round > probeRttRound) {
            minRttMeasuredNs = env.nowNs();
            if (pipeFilled) {
                enterProbeBw(env);
            } else {
                mode = Mode.STARTUP;
            }
        }
    }

    private void updateWindow(long ackedBytes) {
        long target = inFlightTarget(pipeFilled ? WINDOW_GAIN : STARTUP_GAIN)
                + Math.min(extraAcked.get(), bytesIn(AGGREGATION_NS_MAX));
        if (pipeFilled) {
            windowBytes = Math.min(windowBytes + ackedBytes, target);
        } else if (windowBytes < target || delivery.deliveredBytes < 2 * INITIAL_WINDOW_BYTES) {
            windowBytes += ackedBytes;
        }
        windowBytes = Math.max(WINDOW_BYTES_MIN, Math.min(windowBytes, ceilingBytes));
    }

    /** Returns a multiple of the bandwidth-delay product, plus the batches that the two hosts are processing. */
    private long inFlightTarget(double gain) {
        return (long) (gain * bytesIn(minRttNs)) + 3L * Pacer.quantumBytes((double) bandwidth.get());
    }

    private long probeRttBytes() {
        return Math.max(WINDOW_BYTES_MIN, bytesIn(minRttNs) / 2);
    }

    private long bytesIn(long durationNs) {
        return (long) ((double) bandwidth.get() * durationNs / SECOND);
    }
}
