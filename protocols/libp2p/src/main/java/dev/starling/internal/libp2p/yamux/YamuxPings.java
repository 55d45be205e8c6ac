package dev.starling.internal.libp2p.yamux;

import dev.starling.config.YamuxConfig;
import dev.starling.core.Env;
import dev.starling.internal.core.collections.TokenBucket;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The yamux pings of one connection: ours, which measure the RTT and detect a dead peer, and the responses to the
 * remote peer's pings.
 */
final class YamuxPings {

    /** The purpose of one of our pings. */
    private enum Purpose {
        /** The periodic keep-alive. */
        PERIODIC,
        /** The application has requested the ping. */
        ASKED,
        /** The response confirms that all data sent before the ping has arrived. */
        ARRIVAL
    }

    /** One of our pings. */
    private record Ping(Purpose purpose, long token, long sinceNs, long sentBytes) {}

    private static final SequencedMap<Long, Ping> NOTHING =
            Collections.unmodifiableSequencedMap(new LinkedHashMap<>(1));

    /** With less input than this in a period, no window grows, so the RTT is of no interest. */
    private static final long BUSY_BYTES = 64 << 10;

    private final YamuxConfig.Pings config;
    /** The silence before a keep-alive ping. The dialer is earlier, so that only one side pings. */
    private final long quietNs;
    /** The pings that wait to be sent, or null while the queue is empty. */
    private @Nullable ArrayDeque<Ping> waiting;

    private SequencedMap<Long, Ping> unanswered = NOTHING;
    /** The responses that wait to be sent, or null while the queue is empty. */
    private @Nullable ArrayDeque<Long> pongs;

    private boolean keepAliveInFlight;
    private boolean arrivalPingPending;
    /** The number of sent bytes whose arrival was confirmed by the response to a later ping. */
    private long arrivedBytes;

    private long nextNs = Env.NEVER;
    private long lastReceivedNs;
    /** The input of the current period. Its initial value causes the first ping. */
    private long receivedBytes = BUSY_BYTES;

    private long roomNs;
    private long rttNs = -1;
    /**
     * The rate limit for responses. It is created for the first received ping, because most connections never get one.
     */
    private @Nullable TokenBucket pongRate;

    YamuxPings(YamuxConfig.Pings config, boolean dialer) {
        quietNs = config.periodNs() - (dialer ? config.periodNs() / 30 : 0);
        this.config = config;
    }

    /** Returns the smoothed RTT, or −1 while it is unknown. */
    long rttNs() {
        return rttNs;
    }

    void begin(long nowNs) {
        lastReceivedNs = nowNs;
        roomNs = nowNs;
        nextNs = nowNs;
        tick(nowNs);
    }

    /** Records that data has arrived from the remote peer. */
    void onDataReceived(int bytes, long nowNs) {
        receivedBytes += bytes;
        lastReceivedNs = nowNs;
    }

    /** Records that the layers below have granted send credit. */
    void onSendCredit(long nowNs) {
        roomNs = nowNs;
    }

    /** Queues the keep-alive ping if it is due. */
    void tick(long nowNs) {
        if (nowNs < nextNs) {
            return;
        }
        boolean needed = receivedBytes >= BUSY_BYTES || nowNs - lastReceivedNs >= quietNs;
        receivedBytes = 0;
        nextNs = (needed ? nowNs : lastReceivedNs) + quietNs;
        if (needed && !keepAliveInFlight) {
            keepAliveInFlight = true;
            enqueue(new Ping(Purpose.PERIODIC, 0, nowNs, 0));
        }
    }

    /** Queues a ping for the application. Returns false if too many are in flight. */
    boolean requestPing(long token, long nowNs) {
        if ((waiting == null ? 0 : waiting.size()) + unanswered.size() >= config.unansweredMax()) {
            return false;
        }
        enqueue(new Ping(Purpose.ASKED, token, nowNs, 0));
        return true;
    }

    long arrivedBytes() {
        return arrivedBytes;
    }

    /**
     * Returns whether the remote peer has received all sent bytes. If that is not yet known, it queues a ping to find
     * out.
     *
     * @param sentBytes the total number of bytes sent so far
     */
    boolean confirmArrival(long sentBytes, long nowNs) {
        if (arrivedBytes >= sentBytes) {
            return true;
        }
        if (!arrivalPingPending) {
            arrivalPingPending = true;
            enqueue(new Ping(Purpose.ARRIVAL, 0, nowNs, 0));
        }
        return false;
    }

    private void enqueue(Ping ping) {
        ArrayDeque<Ping> queue = waiting;
        if (queue == null) {
            queue = new ArrayDeque<>(1);
            waiting = queue;
        }
        queue.addLast(ping);
    }

    /** Handles a received ping. Returns false if it gets no response because of the rate limit or a full queue. */
    boolean onPing(long value, long nowNs) {
        TokenBucket rate = pongRate;
        if (rate == null) {
            rate = TokenBucket.perSecond(config.pongsPerSecond(), config.pongsBurst());
            pongRate = rate;
        }
        if (pongsFull() || !rate.take(1, nowNs)) {
            return false;
        }
        ArrayDeque<Long> due = pongs;
        if (due == null) {
            due = new ArrayDeque<>(1);
            pongs = due;
        }
        due.addLast(value);
        return true;
    }

    boolean pongsFull() {
        return (pongs == null ? 0 : pongs.size()) >= config.pongsMax();
    }

    /** Handles a ping response. Returns false if it matches no ping in flight. */
    boolean onPong(long value, Env<? super MuxOutput> env) {
        Ping ping = unanswered.isEmpty() ? null : unanswered.remove(value);
        if (ping == null) {
            return false;
        }
        if (unanswered.isEmpty()) {
            unanswered = NOTHING;
        }
        long tookNs = env.nowNs() - ping.sinceNs;
        rttNs = rttNs < 0 ? tookNs : (rttNs + tookNs) / 2;
        arrivedBytes = Math.max(arrivedBytes, ping.sentBytes);
        switch (ping.purpose) {
            case PERIODIC -> keepAliveInFlight = false;
            case ASKED -> env.out(new MuxOutput.Pong(ping.token, tookNs));
            case ARRIVAL -> arrivalPingPending = false;
        }
        return true;
    }

    boolean pongDue() {
        return pongs != null;
    }

    /**
     * Removes and returns the value of the next response to send.
     *
     * @throws IllegalStateException if no response is queued
     */
    long takePong() {
        ArrayDeque<Long> due = pongs;
        if (due == null) {
            throw new IllegalStateException("no ping response is due");
        }
        long value = due.removeFirst();
        if (due.isEmpty()) {
            pongs = null;
        }
        return value;
    }

    boolean pingDue() {
        return waiting != null;
    }

    /**
     * Moves the next ping into flight and returns its value. The value is random, so that the remote peer cannot
     * respond before the ping has arrived.
     *
     * @param sentBytes the number of bytes sent before this ping
     */
    long takePing(long sentBytes, Env<? super MuxOutput> env) {
        ArrayDeque<Ping> queue = waiting;
        if (queue == null) {
            throw new IllegalStateException("no ping is due");
        }
        Ping ping = queue.removeFirst();
        if (queue.isEmpty()) {
            waiting = null;
        }
        long value = env.random().nextInt() & YamuxCodec.UINT32_MAX;
        while (unanswered.containsKey(value)) {
            value = (value + 1) & YamuxCodec.UINT32_MAX;
        }
        if (unanswered.isEmpty()) {
            unanswered = new LinkedHashMap<>(4);
        }
        unanswered.put(value, new Ping(ping.purpose, ping.token, env.nowNs(), sentBytes));
        return value;
    }

    /**
     * Returns the time at which the remote peer counts as dead, because a ping is unanswered or cannot be sent and
     * there is no other activity.
     */
    long deadNs() {
        if (!unanswered.isEmpty()) {
            Map.Entry<Long, Ping> sent = unanswered.firstEntry();
            return Math.max(sent.getValue().sinceNs, lastReceivedNs) + config.timeoutNs();
        }
        Ping ping = waiting == null ? null : waiting.peekFirst();
        return ping == null ? Env.NEVER : Math.max(ping.sinceNs, Math.max(lastReceivedNs, roomNs)) + config.timeoutNs();
    }

    long deadlineNs() {
        return Math.min(nextNs, deadNs());
    }
}
