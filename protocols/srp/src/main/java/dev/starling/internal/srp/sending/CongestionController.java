package dev.starling.internal.srp.sending;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.internal.srp.timing.SrpTiming;

/**
 * The congestion controller and pacer for one endpoint (docs/protocol/srp.md §20). Version 6 has no acknowledgements,
 * so pings are interleaved with the data. Each pong yields an RTT sample and, from a Starling peer, the number of
 * datagrams received. One <em>window</em> of datagrams is sent per RTT, evenly paced. The window grows while it is
 * used, and shrinks on queuing delay or excessive loss.
 */
public final class CongestionController {
    /** The count of a peer that does not report received datagrams. */
    public static final long UNCOUNTED = -1;

    private static final int WINDOW_FIRST = 16;
    private static final int WINDOW_MIN = 2;
    private static final int WINDOW_MAX = 4096;
    /**
     * The lower bound of the factor by which the window shrinks. The next constants are its upper bound and the divisor
     * for growth after slow start, which is at least one datagram per RTT.
     */
    private static final double DECREASE_MIN = 0.5;

    private static final double DECREASE_MAX = 0.8;
    private static final int GROWTH_SHARE = 16;
    private static final long ROUND_TRIP_UNKNOWN_NS = 200 * MS;

    /** The queuing delay above which the window shrinks, as in LEDBAT (RFC 6817). */
    private static final long QUEUE_MAX_NS = 100 * MS;

    /** The queuing delay that ends slow start. */
    private static final long SLOW_START_QUEUE_MAX_NS = 40 * MS;

    /** The multiple of the jitter by which a typical round trip exceeds the shortest one. */
    private static final int JITTER_FACTOR = 4;

    /** The period of the minimum RTT filter. A minimum is valid for one to two periods, because routes change. */
    private static final long MIN_RTT_PERIOD_NS = 15_000 * MS;

    /** The time at the minimum window after which a remaining queuing delay is attributed to other causes. */
    private static final long STANDING_QUEUE_NS = 2000 * MS;

    /**
     * The tolerated number of lost datagrams per {@link #LOST_OF}. Wireless links lose a few percent without being
     * congested.
     */
    private static final int LOST_MAX = 6;

    private static final int LOST_OF = 128;

    /**
     * The number of consecutive unanswered pings that signals congestion. A ping directly follows a datagram, so a full
     * queue drops it first, and for a peer that reports no counts it is the only loss signal.
     */
    private static final int UNANSWERED_MANY = 2;

    /** The minimum number of datagrams between pings. Larger windows have four pings each. */
    private static final int PING_SPACING_MIN = 16;

    private static final int PINGS_PER_WINDOW = 4;
    private static final long PING_RETRY_MAX_NS = 1000 * MS;
    /** The minimum RTT for sizing the window. On a shorter path, a ping would otherwise follow every few datagrams. */
    private static final long RTT_FLOOR_NS = 40 * MS;

    /** The time for which a late timer may catch up in one burst. */
    private static final long SLACK_NS = 4 * MS;

    private static final int SLACK_DATAGRAMS = 4;

    /** The position of a ping in the datagram sequence of one controller. */
    public record Mark(CongestionController controller, long number, long sent, long atNs) {}

    private double window = WINDOW_FIRST;
    private boolean slowStart = true;

    private final JitterEstimator jitter = new JitterEstimator();
    private long roundTripNs;
    private long latestRoundTripNs;
    private long shortestNs;
    private long shortestBeforeNs;
    private long shortestSinceNs;

    private long sent;
    private long pacedNs;
    private long dueNs;
    private boolean heldBack;

    private Mark lastPing;
    private Mark lastPong;
    private long received = UNCOUNTED;
    private long sampled;
    private long lost;
    /** The number of datagrams sent when the window last shrank. Feedback about those does not shrink it again. */
    private long shrunkAt;
    /** The last time at which a pong showed no excessive queue or the window was above its minimum. */
    private long yieldingNs;

    /**
     * Creates a controller in slow start.
     *
     * @param knownNs the RTT of heartbeats, or 0 if it is unknown
     */
    CongestionController(long knownNs, long nowNs) {
        roundTripNs = knownNs > 0 ? knownNs : ROUND_TRIP_UNKNOWN_NS;
        shortestNs = knownNs > 0 ? knownNs : Long.MAX_VALUE;
        shortestBeforeNs = shortestNs;
        shortestSinceNs = nowNs;
        pacedNs = nowNs;
        dueNs = nowNs;
        // The first ping is due immediately, to obtain the baseline of the peer's count.
        lastPong = new Mark(this, 0, 0, nowNs);
        lastPing = new Mark(this, 0, -WINDOW_MAX, nowNs);
    }

    /** Returns the time at which the next datagram may be sent. */
    long nextNs() {
        boolean answersKeepUp = sent - lastPong.sent() < 2 * window + 2 * PING_SPACING_MIN;
        return answersKeepUp
                ? Math.min(dueNs, pacedNs + SrpTiming.SEND_INTERVAL_MAX_NS)
                : pacedNs + SrpTiming.SEND_INTERVAL_MAX_NS;
    }

    /** Returns whether a datagram may be sent now, and advances the pacer if so. */
    boolean take(long nowNs) {
        if (nowNs < nextNs()) {
            heldBack = true;
            return false;
        }
        long gapNs = Math.min(SrpTiming.SEND_INTERVAL_MAX_NS, (long) (roundTripNs / window));
        dueNs = Math.max(dueNs, nowNs - Math.max(SLACK_NS, SLACK_DATAGRAMS * gapNs)) + gapNs;
        pacedNs = nowNs;
        return true;
    }

    /** Counts a sent datagram of any class. */
    void sent() {
        sent++;
    }

    /** Returns whether a ping should follow the datagram that was just admitted. */
    boolean needsPing() {
        // A reference peer scans its whole cache for each pong, so ping it less often.
        if (received == UNCOUNTED
                && lastPong.number() > 0
                && pacedNs - lastPing.atNs() < SrpTiming.SEND_INTERVAL_MAX_NS) {
            return false;
        }
        return sent - lastPing.sent() >= Math.max(PING_SPACING_MIN, window / PINGS_PER_WINDOW)
                || (heldBack
                        && pacedNs - lastPing.atNs()
                                >= Math.clamp(roundTripNs, SrpTiming.SEND_INTERVAL_MAX_NS, PING_RETRY_MAX_NS));
    }

    /** Records that a ping is being sent, and returns its mark. */
    Mark onPingSent(long nowNs) {
        heldBack = false;
        lastPing = new Mark(this, lastPing.number() + 1, sent, nowNs);
        return lastPing;
    }

    /** Returns the time at which the last ping was sent. */
    long lastPingNs() {
        return lastPing.atNs();
    }

    /**
     * Updates the window from a pong.
     *
     * @param count the number of datagrams that the peer has received from this peer, modulo 2^32, or
     *     {@link #UNCOUNTED}
     */
    void onPong(Mark mark, long count, long nowNs) {
        long datagrams = mark.sent() - lastPong.sent();
        if (datagrams <= 0) {
            // The pong is a duplicate or was overtaken by a later one.
            return;
        }
        long tookNs = mark.atNs() - lastPong.atNs();
        boolean used = datagrams * (double) Math.max(roundTripNs, RTT_FLOOR_NS) >= window / 2 * tookNs;
        long unanswered = mark.number() - lastPong.number() - 1;
        lastPong = mark;
        long queueNs = queueNs(nowNs - mark.atNs(), nowNs);
        double loss = loss(datagrams, count);
        if (queueNs <= QUEUE_MAX_NS || window > WINDOW_MIN) {
            yieldingNs = nowNs;
        }
        slowStart &= queueNs < SLOW_START_QUEUE_MAX_NS;
        if (mark.sent() <= shrunkAt) {
            lost = 0;
            sampled = 0;
        } else if (nowNs - yieldingNs >= STANDING_QUEUE_NS) {
            // The path has become longer or other traffic fills it. In both cases, sending less does not reduce the
            // delay.
            shortestNs = latestRoundTripNs;
            shortestBeforeNs = latestRoundTripNs;
            slowStart = true;
        } else if (queueNs > QUEUE_MAX_NS) {
            shrink(1 - queueNs / (double) roundTripNs);
        } else if (loss > 0 || unanswered >= UNANSWERED_MANY) {
            shrink(slowStart ? DECREASE_MIN : 1 - 2 * loss);
        } else if (used && unanswered == 0) {
            double more = slowStart ? datagrams : Math.max(1, window / GROWTH_SHARE) * Math.min(1, datagrams / window);
            window = Math.min(WINDOW_MAX, window + more);
        }
    }

    /**
     * Adds an RTT sample and returns the queuing delay. It uses the shorter of the last two samples, so a single late
     * pong does not count as a queue. With jitter, the minimum is a lucky sample that most others exceed, so that part is subtracted.
     */
    private long queueNs(long sampleNs, long nowNs) {
        if (nowNs - shortestSinceNs >= MIN_RTT_PERIOD_NS) {
            shortestBeforeNs = shortestNs;
            shortestNs = sampleNs;
            shortestSinceNs = nowNs;
        }
        shortestNs = Math.min(shortestNs, sampleNs);
        long queueNs = Math.min(sampleNs, latestRoundTripNs) - Math.min(shortestNs, shortestBeforeNs);
        jitter.add(sampleNs);
        queueNs -= JITTER_FACTOR * jitter.jitterNs();
        latestRoundTripNs = sampleNs;
        roundTripNs = Math.max(1, (roundTripNs + sampleNs) / 2);
        return queueNs;
    }

    /** Returns the recent loss rate if it is excessive, and otherwise 0. */
    private double loss(long datagrams, long count) {
        long arrived = (int) (count - received);
        // A peer that has restarted counts from 0 again.
        boolean known = count != UNCOUNTED && received != UNCOUNTED && arrived >= 0;
        received = count;
        if (!known) {
            return 0;
        }
        // Datagrams that overtook a ping appear missing after it, so the earlier surplus offsets that loss.
        lost = Math.max(-LOST_MAX, lost + datagrams - arrived);
        sampled += datagrams;
        boolean lossy = lost > LOST_MAX && lost * LOST_OF > LOST_MAX * sampled;
        double lossRate = lossy ? lost / (double) sampled : 0;
        if (lossy || sampled >= LOST_OF) {
            lost = Math.min(0, lost);
            sampled = 0;
        }
        return lossRate;
    }

    private void shrink(double factor) {
        window = Math.max(WINDOW_MIN, window * Math.clamp(factor, DECREASE_MIN, DECREASE_MAX));
        slowStart = false;
        shrunkAt = sent;
    }
}
