package dev.starling.internal.quic.recovery;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.internal.quic.wire.PacketHeader;
import java.util.Locale;

/**
 * The congestion controller. It follows version 1 of BBR, which paces at the measured bandwidth and so holds its rate under random loss.
 *
 * <p>From the later versions (draft-ietf-ccwg-bbr, "the draft"), it takes the gain of Startup, the allowance for aggregated
 * acknowledgments, the milder ProbeRTT, and a ceiling on the bytes in flight after a round trip with heavy loss. {@link StandingDelay} and
 * {@link PolicedRate} are additions. "Linux" refers to version 1 in {@code net/ipv4/tcp_bbr.c}.
 */
final class Bbr {
    /** kInitialWindow of RFC 9002 §7.2. */
    static final int INITIAL_WINDOW_BYTES = 10 * PacketHeader.BASE_DATAGRAM_BYTES;

    /** BBR.DefaultCwndGain of the draft. */
    private static final double WINDOW_GAIN = 2;

    /** The first value of Linux's bbr_pacing_gain. It is also bbr_full_bw_thresh, the growth that keeps Startup going. */
    static final double PROBE_GAIN = 1.25;

    /** The draft's SMSS, rounded up to an Ethernet frame. */
    private static final int PACKET_BYTES = 1500;

    /** BBR.MinPipeCwnd of the draft. */
    private static final int WINDOW_BYTES_MIN = 4 * PACKET_BYTES;

    /** kMinimumWindow of RFC 9002 §7.2. */
    private static final int LOSS_WINDOW_BYTES = 2 * PACKET_BYTES;

    /** BBR.StartupPacingGain of the draft. As in Linux, Startup's window has the same gain, and Drain its inverse. */
    private static final double STARTUP_GAIN = 2.77;

    /** Linux's bbr_pacing_gain. */
    private static final double[] CYCLE_GAINS = {PROBE_GAIN, 0.75, 1, 1, 1, 1, 1, 1};

    /** The index of the first gain of 1. */
    private static final int FIRST_CRUISE_PHASE = 2;

    /** Starling's choice: a probe has succeeded if it found more than half of the 25 % that it asked for. */
    private static final double GROWTH = 1.15;

    /** Starling's choice: at a gain of 0.75, this time drains the whole queue that the window allows. */
    private static final int DRAIN_RTTS_MAX = 4;

    /** BBR.PacingMarginPercent of the draft. */
    private static final double PACING_MARGIN = 0.99;

    /** Linux's bbr_full_bw_cnt. */
    private static final int PLATEAU_ROUNDS = 3;

    /** BBR.MinRTTFilterLen of the draft. As in Linux, it is also the interval of ProbeRTT. */
    private static final long MIN_RTT_LIFETIME_NS = 10 * SECOND;

    /** BBR.ProbeRTTDuration of the draft. */
    private static final long PROBE_RTT_NS = 200 * MS;

    /** BBR.ProbeRTTCwndGain of the draft. */
    private static final double PROBE_RTT_GAIN = 0.5;

    /** The batches that the two hosts are processing, as in Linux's bbr_quantization_budget. */
    private static final long QUANTA = 3;

    /** Starling's choice for BBR.LossThresh. The draft has 2 %, which lossy radio links exceed without any congestion. */
    private static final double HEAVY_LOSS = 0.15;

    /** BBRStartupFullLossCnt of the draft, counted in packets instead of ranges. */
    private static final int HEAVY_LOSS_BYTES_MIN = 6 * PACKET_BYTES;

    /** Starling's choice: a round trip that loses three initial windows has overflowed a queue. */
    private static final int OVERFLOW_BYTES_MIN = 32 * PACKET_BYTES;

    /** BBR.Beta of the draft. */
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
    private final StandingDelay standingDelay = new StandingDelay();
    private final PolicedRate policed = new PolicedRate();
    private Mode mode = Mode.STARTUP;
    private long windowBytes = INITIAL_WINDOW_BYTES;
    private long ceilingBytes = NO_CEILING;
    private long minRttNs = Env.NEVER;
    private long minRttMeasuredNs;
    private long latenessNs;

    private long round;
    private long roundStartBytes;
    private long roundLostBytes;

    private boolean pipeFilled;
    private long plateauBandwidth;
    private int plateauRounds;

    private int phase;
    private long phaseStartNs;
    private long probedBandwidth;

    private boolean outdated;
    private boolean probedWhileLimited;
    private long probedRttNs;
    private long probeRttEndNs;
    private long probeRttBytesDelivered;

    private long aggregationStartNs;
    private long aggregatedBytes;

    String state() {
        return mode.name().toLowerCase(Locale.ROOT);
    }

    long windowBytes() {
        long bytes = mode == Mode.PROBE_RTT ? Math.min(windowBytes, probeRttBytes()) : windowBytes;
        // A slow sender that never fills its window would postpone the probe timeout with each packet.
        double policedBytes = WINDOW_GAIN * policed.limit * Math.max(1, minRttNs) / SECOND;
        return Math.min(bytes, Math.max(WINDOW_BYTES_MIN, (long) policedBytes));
    }

    /** Returns the pacing rate in bytes per second. */
    double pacingRate(long smoothedRttNs) {
        return Math.min(modelRate(smoothedRttNs), policed.limit);
    }

    private double modelRate(long smoothedRttNs) {
        double rate = PACING_MARGIN * bandwidth.get();
        double perRtt = (double) SECOND / smoothedRttNs;
        double paced = switch (mode) {
            case STARTUP -> STARTUP_GAIN * Math.max(rate, INITIAL_WINDOW_BYTES * perRtt);
            case DRAIN -> rate / STARTUP_GAIN;
            case PROBE_BW -> CYCLE_GAINS[phase] * rate;
            case PROBE_RTT -> rate;
        };
        // Samples that span an outage are close to zero. The floor is NewReno's minimum window.
        return Math.max(paced, LOSS_WINDOW_BYTES * perRtt);
    }

    void onLost(int bytes) {
        roundLostBytes += bytes;
    }

    /** Learns that the size of the packets has caused the recent losses, and not their rate. */
    void onBlackHole() {
        policed.clear();
    }

    /** Falls to the minimum window (RFC 9002 §7.6.2), and searches for the bandwidth again. */
    void onPersistentCongestion() {
        windowBytes = LOSS_WINDOW_BYTES;
        roundLostBytes = 0;
        policed.clear();
        standingDelay.clear();
        searchBandwidth();
    }

    private void searchBandwidth() {
        mode = Mode.STARTUP;
        pipeFilled = false;
        plateauBandwidth = 0;
    }

    /** Sets the time for which reordering keeps packets in flight beyond the RTT. */
    void onLateness(long latenessNs) {
        this.latenessNs = latenessNs;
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
        updateMinRtt(rttNs, sample, bytesInFlight + ackedBytes, nowNs);
        updateAggregation(ackedBytes, nowNs);
        if (roundEnded) {
            endRound(nowNs);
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

    /** Enters ProbeRTT if the minimum has expired, or if the model is outdated. */
    private void updateMinRtt(long rttNs, long rate, long priorInFlight, long nowNs) {
        if (rttNs < minRttNs) {
            minRttNs = rttNs;
            minRttMeasuredNs = nowNs;
        }
        if (mode == Mode.PROBE_RTT) {
            probedRttNs = Math.min(probedRttNs, rttNs);
            return;
        }
        // Aggregation delays a packet by half of its period on average.
        double allowanceNs = (double) allowanceBytes() * SECOND / Math.max(1, bandwidth.get());
        long expectedNs = (long) (WINDOW_GAIN * minRttNs + allowanceNs / 2);
        outdated = standingDelay.add(rttNs, rate, expectedNs, bandwidth.get(), round, nowNs);
        if (!outdated && nowNs - minRttMeasuredNs <= MIN_RTT_LIFETIME_NS) {
            return;
        }
        standingDelay.clear();
        if (priorInFlight > probeRttBytes()) {
            mode = Mode.PROBE_RTT;
            probeRttEndNs = Env.NEVER;
            probedRttNs = rttNs;
            probedWhileLimited = delivery.applicationLimited;
        } else {
            // A sender with little in flight has no queue to drain.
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

    private void endRound(long nowNs) {
        long delivered = delivery.deliveredBytes - roundStartBytes;
        policed.onRound(
                delivered, roundLostBytes, delivery.applicationLimited, modelRate(Math.max(1, minRttNs)), nowNs);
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

    /** The window falls with each lower sample, so the time runs only while the bottleneck is idle for half of it. */
    private void probeRtt(long bytesInFlight, Env<?> env) {
        delivery.onApplicationLimited(bytesInFlight);
        if (bytesInFlight > probeRttBytes() + LOSS_WINDOW_BYTES) {
            probeRttEndNs = Env.NEVER;
        } else if (probeRttEndNs == Env.NEVER) {
            probeRttEndNs = env.nowNs() + PROBE_RTT_NS;
            probeRttBytesDelivered = delivery.deliveredBytes;
        } else if (env.nowNs() >= probeRttEndNs
                && (delivery.priorBytes >= probeRttBytesDelivered || isMinRttConfirmed())) {
            exitProbeRtt(env);
        }
    }

    /** A lower sample counts whenever it arrives, so only a minimum that would rise must wait for the packets of the probe. */
    private boolean isMinRttConfirmed() {
        return !outdated && probedRttNs <= PROBE_GAIN * minRttNs;
    }

    private void exitProbeRtt(Env<?> env) {
        minRttNs = probedRttNs;
        minRttMeasuredNs = env.nowNs();
        if (outdated && PROBE_GAIN * minRttNs < standingDelay.rttNs) {
            // The delay was a queue, so the rate at that time was the bottleneck's.
            bandwidth.reset(round, standingDelay.bytesPerSecond);
            extraAcked.reset(round, 0);
            if (probedWhileLimited) {
                searchBandwidth();
            }
        }
        if (pipeFilled) {
            enterProbeBw(env);
        } else {
            mode = Mode.STARTUP;
        }
    }

    private void updateWindow(long ackedBytes) {
        long target = inFlightTarget(pipeFilled ? WINDOW_GAIN : STARTUP_GAIN) + allowanceBytes();
        if (pipeFilled) {
            windowBytes = Math.min(windowBytes + ackedBytes, target);
        } else if (windowBytes < target || delivery.deliveredBytes < 2 * INITIAL_WINDOW_BYTES) {
            windowBytes += ackedBytes;
        }
        windowBytes = Math.max(WINDOW_BYTES_MIN, Math.min(windowBytes, ceilingBytes));
    }

    /** Returns the bytes that aggregation or reordering keeps in flight. As in the draft, only the window limits them, and no time. */
    private long allowanceBytes() {
        return Math.max(extraAcked.get(), bytesIn(latenessNs));
    }

    /** Returns a multiple of the bandwidth-delay product, plus the batches that the two hosts are processing. */
    private long inFlightTarget(double gain) {
        return (long) (gain * bytesIn(minRttNs)) + QUANTA * Pacer.quantumBytes((double) bandwidth.get());
    }

    /** The product has the minimum from before the probe, because the samples that began the probe include the queue. */
    private long probeRttBytes() {
        long rate = outdated ? standingDelay.bytesPerSecond : bandwidth.get();
        return Math.max(WINDOW_BYTES_MIN, (long) (PROBE_RTT_GAIN * rate * minRttNs / SECOND));
    }

    private long bytesIn(long durationNs) {
        return (long) ((double) bandwidth.get() * durationNs / SECOND);
    }
}
