package dev.starling.srp.sending;

/**
 * How fast much may be sent to one endpoint (docs/protocol/srp.md §20). Version 6 acknowledges nothing, so pings travel among the data: a pong tells how
 * long the way takes now, and a Starling peer's also how many datagrams have come. A <em>window</em> of datagrams leaves in each round trip, evenly. It grows while
 * it is used, and shrinks when a queue builds up on the way or too much is lost.
 */
public final class Pace {
    /** In place of a count: the peer tells none. */
    public static final long UNCOUNTED = -1;

    /** One datagram in so long goes whatever is known, so that a path that has been silent is tried again. */
    static final long SLOWEST_NS = 100_000_000L;

    private static final long MS = 1_000_000L;
    private static final int WINDOW_FIRST = 16;
    private static final int WINDOW_MIN = 2;
    private static final int WINDOW_MAX = 4096;
    /** What stays of a window that shrinks. One that no longer doubles grows by this part in a round trip, or by one. */
    private static final double KEPT_MIN = 0.5;

    private static final double KEPT_MAX = 0.8;
    private static final int GROWTH_SHARE = 16;
    private static final long ROUND_TRIP_UNKNOWN_NS = 200 * MS;

    /** A queue of this length on the way is too long, as for LEDBAT (RFC 6817); one of the second ends the doubling. */
    private static final long QUEUE_MAX_NS = 100 * MS;

    private static final long QUEUE_BEGINS_NS = 40 * MS;
    /** The shortest round trip counts for one to two such times: routes change. */
    private static final long SHORTEST_NS = 15_000 * MS;

    /** A queue that is still there when the window has been at its least for so long is not ours. */
    private static final long NOT_OURS_NS = 2000 * MS;

    /** Radio links lose a few in a hundred without being full. */
    private static final int LOST_MAX = 6;

    private static final int LOST_OF = 128;

    /** A ping comes right behind a datagram, so a full queue drops it first; and of a peer that counts nothing no other loss is known. */
    private static final int UNANSWERED_MANY = 2;

    /** Pings go at least so many datagrams apart, and four in a window. */
    private static final int ASK_EVERY_MIN = 16;

    private static final int ASKS_A_WINDOW = 4;
    private static final long ASK_AGAIN_MAX_NS = 1000 * MS;
    /** On a shorter way a window is sized as for this one, or a ping would follow every few datagrams. */
    private static final long NEAR_NS = 40 * MS;

    /** What a timer that comes late may make up for at once. */
    private static final long SLACK_NS = 4 * MS;

    private static final int SLACK_DATAGRAMS = 4;

    /** A ping's place among the datagrams of one pace. */
    public record Mark(Pace of, long number, long sent, long atNs) {}

    private double window = WINDOW_FIRST;
    private boolean doubling = true;

    private long roundTripNs;
    private long latestRoundTripNs;
    private long shortestNs;
    private long shortestBeforeNs;
    private long shortestSinceNs;

    private long sent;
    private long pacedNs;
    private long dueNs;
    private boolean heldBack;

    private Mark asked;
    private Mark answered;
    private long received = UNCOUNTED;
    private long judged;
    private long lost;
    /** What was sent up to here has seen the window before it last shrank. */
    private long shrunkAt;
    /** When an answer last showed no queue, or found the window above its least. */
    private long yieldingNs;

    /** @param knownNs the round trip of heartbeats; 0 where there were none */
    Pace(long knownNs, long nowNs) {
        roundTripNs = knownNs > 0 ? knownNs : ROUND_TRIP_UNKNOWN_NS;
        shortestNs = knownNs > 0 ? knownNs : Long.MAX_VALUE;
        shortestBeforeNs = shortestNs;
        shortestSinceNs = nowNs;
        pacedNs = nowNs;
        dueNs = nowNs;
        // The first ping is due at once: it tells where the peer's count begins.
        answered = new Mark(this, 0, 0, nowNs);
        asked = new Mark(this, 0, -WINDOW_MAX, nowNs);
    }

    /** When the next datagram may go. */
    long nextNs() {
        boolean answersKeepUp = sent - answered.sent() < 2 * window + 2 * ASK_EVERY_MIN;
        return answersKeepUp ? Math.min(dueNs, pacedNs + SLOWEST_NS) : pacedNs + SLOWEST_NS;
    }

    /** Whether one may go now; takes its turn if so. */
    boolean take(long nowNs) {
        if (nowNs < nextNs()) {
            heldBack = true;
            return false;
        }
        long gapNs = Math.min(SLOWEST_NS, (long) (roundTripNs / window));
        dueNs = Math.max(dueNs, nowNs - Math.max(SLACK_NS, SLACK_DATAGRAMS * gapNs)) + gapNs;
        pacedNs = nowNs;
        return true;
    }

    /** A datagram of any class has left. */
    void sent() {
        sent++;
    }

    /** Whether a ping should follow the datagram that has just been taken. */
    boolean wantsAnswer() {
        // A reference peer goes through its whole cache for each pong.
        if (received == UNCOUNTED && answered.number() > 0 && pacedNs - asked.atNs() < SLOWEST_NS) {
            return false;
        }
        return sent - asked.sent() >= Math.max(ASK_EVERY_MIN, window / ASKS_A_WINDOW)
                || (heldBack && pacedNs - asked.atNs() >= Math.clamp(roundTripNs, SLOWEST_NS, ASK_AGAIN_MAX_NS));
    }

    /** A ping leaves. */
    Mark ask(long nowNs) {
        heldBack = false;
        asked = new Mark(this, asked.number() + 1, sent, nowNs);
        return asked;
    }

    /** When the last ping left. */
    long askedNs() {
        return asked.atNs();
    }

    /** @param count of the datagrams that the peer has had from us, modulo 2^32; or {@link #UNCOUNTED} */
    void answered(Mark mark, long count, long nowNs) {
        long datagrams = mark.sent() - answered.sent();
        if (datagrams <= 0) {
            // It was overtaken by a later one, or has come twice.
            return;
        }
        long tookNs = mark.atNs() - answered.atNs();
        boolean used = datagrams * (double) Math.max(roundTripNs, NEAR_NS) >= window / 2 * tookNs;
        long unanswered = mark.number() - answered.number() - 1;
        answered = mark;
        long queueNs = queueNs(nowNs - mark.atNs(), nowNs);
        double loss = loss(datagrams, count);
        if (queueNs <= QUEUE_MAX_NS || window > WINDOW_MIN) {
            yieldingNs = nowNs;
        }
        doubling &= queueNs < QUEUE_BEGINS_NS;
        if (mark.sent() <= shrunkAt) {
            lost = 0;
            judged = 0;
        } else if (nowNs - yieldingNs >= NOT_OURS_NS) {
            // The way has become longer, or others fill it: either way the delay does not go by sending less.
            shortestNs = latestRoundTripNs;
            shortestBeforeNs = latestRoundTripNs;
            doubling = true;
        } else if (queueNs > QUEUE_MAX_NS) {
            shrink(1 - queueNs / (double) roundTripNs);
        } else if (loss > 0 || unanswered >= UNANSWERED_MANY) {
            shrink(doubling ? KEPT_MIN : 1 - 2 * loss);
        } else if (used && unanswered == 0) {
            double more = doubling ? datagrams : Math.max(1, window / GROWTH_SHARE) * Math.min(1, datagrams / window);
            window = Math.min(WINDOW_MAX, window + more);
        }
    }

    /** How long datagrams wait on the way, by the shorter of the last two round trips: one late answer is no queue. */
    private long queueNs(long sampleNs, long nowNs) {
        if (nowNs - shortestSinceNs >= SHORTEST_NS) {
            shortestBeforeNs = shortestNs;
            shortestNs = sampleNs;
            shortestSinceNs = nowNs;
        }
        shortestNs = Math.min(shortestNs, sampleNs);
        long queueNs = Math.min(sampleNs, latestRoundTripNs) - Math.min(shortestNs, shortestBeforeNs);
        latestRoundTripNs = sampleNs;
        roundTripNs = Math.max(1, (roundTripNs + sampleNs) / 2);
        return queueNs;
    }

    /** The share that was lost lately, where that is too much; else 0. */
    private double loss(long datagrams, long count) {
        long arrived = (int) (count - received);
        // A peer that has begun anew counts from 0.
        boolean known = count != UNCOUNTED && received != UNCOUNTED && arrived >= 0;
        received = count;
        if (!known) {
            return 0;
        }
        // What has overtaken a ping is missing behind it: a gain stands against that loss.
        lost = Math.max(-LOST_MAX, lost + datagrams - arrived);
        judged += datagrams;
        boolean lossy = lost > LOST_MAX && lost * LOST_OF > LOST_MAX * judged;
        double share = lossy ? lost / (double) judged : 0;
        if (lossy || judged >= LOST_OF) {
            lost = Math.min(0, lost);
            judged = 0;
        }
        return share;
    }

    private void shrink(double kept) {
        window = Math.max(WINDOW_MIN, window * Math.clamp(kept, KEPT_MIN, KEPT_MAX));
        doubling = false;
        shrunkAt = sent;
    }
}
