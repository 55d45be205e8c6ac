package dev.starling.internal.webrtc.sctp;

import dev.starling.core.Env;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * Fragments messages, tracks their acknowledgement and retransmits or abandons them.
 *
 * <p>A chunk is lost when a chunk that was sent three packets or more than a round trip later is acknowledged. Unlike
 * the miss indications of RFC 9260 §7.2.4, this also detects a lost retransmission. If acknowledgements stop, the
 * newest chunk is repeated as a probe until the retransmission timer expires.
 */
final class Sender {
    private static final int REORDERING_PACKETS = 3;
    /** The limit for unacknowledged chunks, which matters when messages are tiny. */
    private static final int OUTSTANDING_MAX = 4096;

    private static final int FORWARD_STREAMS_MAX = 200;

    private enum State {
        IN_FLIGHT,
        LOST,
        /** Reported in a gap block. The receiver may still discard it. */
        ACKED,
        ABANDONED
    }

    private static final class Fragment {
        final long tsn;
        final SendQueue.Message message;
        final int offset;
        final int length;
        State state = State.LOST;
        int transmissions;
        long packet;
        long sentNs;

        Fragment(long tsn, SendQueue.Message message, int length) {
            this.tsn = tsn;
            this.message = message;
            this.length = length;
            offset = message.offset;
        }

        /** Returns the size that counts against the congestion window. */
        int wireBytes() {
            return Chunk.DATA_HEADER_BYTES + Chunk.padded(length);
        }
    }

    private final SctpConfig config;
    private final SctpMachine.Listener listener;
    private final SendQueue queue;
    private final PacketWriter writer;
    private final RoundTrip rtt;
    private final CongestionWindow window;
    /** All fragments after the cumulative acknowledgement, by TSN. */
    private final ArrayDeque<Fragment> outstanding = new ArrayDeque<>(2);
    /** The fragments in the order of their last transmission. Acknowledged ones are removed lazily. */
    private final ArrayDeque<Fragment> inFlight = new ArrayDeque<>(2);

    private final PriorityQueue<Fragment> lost = new PriorityQueue<>(2, Comparator.comparingLong(one -> one.tsn));
    private long nextTsn;
    private long cumulativeAck;
    private long outstandingBytes;
    private long flightBytes;
    private long flightPayloadBytes;
    private long remoteWindow;
    private long newestAckedPacket = -1;
    private long ackedBytes;
    private long sampleSentNs;
    /** Whether one chunk may be sent although the congestion window is full. */
    private boolean urgent;

    private long forwardedTsn;
    private long forwardedNs;
    private boolean forwardDue;
    private long lastSentNs;
    private long lossNs = Env.NEVER;
    private long probeNs = Env.NEVER;
    private long timeoutNs = Env.NEVER;
    private int probes;
    private int timeouts;

    Sender(
            SctpConfig config,
            SctpMachine.Listener listener,
            SendQueue queue,
            PacketWriter writer,
            RoundTrip rtt,
            int initialTsn) {
        this.config = config;
        this.listener = listener;
        this.queue = queue;
        this.writer = writer;
        this.rtt = rtt;
        window = new CongestionWindow(config.packetBytesMax());
        nextTsn = initialTsn;
        cumulativeAck = nextTsn - 1;
        forwardedTsn = cumulativeAck;
    }

    void remoteWindow(long bytes) {
        remoteWindow = bytes;
    }

    long cumulativeAck() {
        return cumulativeAck;
    }

    long outstandingBytes() {
        return outstandingBytes;
    }

    boolean isIdle() {
        return outstanding.isEmpty() && queue.bytes() == 0;
    }

    // ---- acknowledgements

    void sack(ByteBuffer chunk, long nowNs) throws ProtocolViolation {
        int cumulative = chunk.getInt();
        long advertised = Integer.toUnsignedLong(chunk.getInt());
        int gaps = chunk.getChar();
        chunk.getChar(); // Duplicate TSNs are not evaluated.
        if (chunk.remaining() < 4 * gaps) {
            throw new BufferUnderflowException();
        }
        if (Chunk.unwrap(cumulative, cumulativeAck) >= cumulativeAck) {
            remoteWindow = advertised;
            acknowledge(cumulative, chunk.limit(chunk.position() + 4 * gaps), nowNs);
        }
    }

    /** Handles a cumulative acknowledgement and the gap blocks that follow it. */
    void acknowledge(int cumulative, ByteBuffer gaps, long nowNs) throws ProtocolViolation {
        long tsn = Chunk.unwrap(cumulative, cumulativeAck);
        if (tsn >= nextTsn) {
            throw new ProtocolViolation("the remote peer acknowledged data that was never sent");
        }
        long flightBefore = flightBytes;
        boolean advanced = tsn > cumulativeAck;
        ackedBytes = 0;
        sampleSentNs = -1;
        for (; cumulativeAck < tsn; cumulativeAck++) {
            Fragment fragment = outstanding.remove();
            outstandingBytes -= fragment.length;
            acked(fragment, nowNs);
        }
        acknowledgeGaps(gaps, nowNs);
        if (sampleSentNs >= 0) {
            rtt.sample(nowNs - sampleSentNs);
        }
        detectLosses(nowNs);
        window.acknowledged(ackedBytes, flightBefore, newestAckedPacket);
        if (advanced || ackedBytes > 0) {
            probes = 0;
            timeouts = 0;
            restartTimers(nowNs);
        }
        forwardDue |= nowNs - forwardedNs >= rtt.lossDelayNs();
    }

    private void acknowledgeGaps(ByteBuffer gaps, long nowNs) {
        Iterator<Fragment> fragments = outstanding.iterator();
        int offset = 0;
        while (gaps.remaining() >= 4) {
            int start = gaps.getChar();
            int end = gaps.getChar();
            while (offset < end && fragments.hasNext()) {
                Fragment fragment = fragments.next();
                if (++offset >= start) {
                    acked(fragment, nowNs);
                }
            }
        }
    }

    private void acked(Fragment fragment, long nowNs) {
        if (fragment.state == State.IN_FLIGHT) {
            ackedBytes += fragment.wireBytes();
            // An acknowledgement that comes too early is for an earlier transmission (RFC 8985 §6.2).
            if (fragment.transmissions == 1 || nowNs - fragment.sentNs >= rtt.minimumNs()) {
                newestAckedPacket = Math.max(newestAckedPacket, fragment.packet);
            }
            if (fragment.transmissions == 1) {
                sampleSentNs = Math.max(sampleSentNs, fragment.sentNs);
            }
        }
        change(fragment, State.ACKED);
    }

    private void change(Fragment fragment, State state) {
        int sign = (state == State.IN_FLIGHT ? 1 : 0) - (fragment.state == State.IN_FLIGHT ? 1 : 0);
        flightBytes += (long) sign * fragment.wireBytes();
        flightPayloadBytes += (long) sign * fragment.length;
        fragment.state = state;
    }

    // ---- losses

    private void detectLosses(long nowNs) {
        lossNs = Env.NEVER;
        for (Fragment oldest = inFlight.peek(); oldest != null; oldest = inFlight.peek()) {
            if (oldest.state == State.IN_FLIGHT) {
                if (oldest.packet >= newestAckedPacket) {
                    return;
                }
                long lostAtNs = oldest.sentNs + rtt.lossDelayNs();
                if (newestAckedPacket - oldest.packet < REORDERING_PACKETS && nowNs < lostAtNs) {
                    lossNs = lostAtNs;
                    return;
                }
                urgent |= window.lost(oldest.packet, writer.number());
                markLost(oldest);
            }
            inFlight.remove();
        }
    }

    private void markLost(Fragment fragment) {
        change(fragment, State.LOST);
        lost.add(fragment);
    }

    private void restartTimers(long nowNs) {
        probeNs = outstanding.isEmpty() ? Env.NEVER : nowNs + rtt.probeNs(probes);
        timeoutNs = outstanding.isEmpty() ? Env.NEVER : nowNs + rtt.timeoutNs(timeouts);
    }

    long deadlineNs() {
        return Math.min(lossNs, Math.min(probeNs, timeoutNs));
    }

    void tick(long nowNs) {
        if (nowNs >= lossNs) {
            detectLosses(nowNs);
        }
        if (nowNs >= timeoutNs) {
            timeOut(nowNs);
        } else if (nowNs >= probeNs) {
            probeNs = nowNs + rtt.probeNs(++probes);
            forwardDue = true;
            for (Fragment newest = inFlight.pollLast(); newest != null; newest = inFlight.pollLast()) {
                if (newest.state == State.IN_FLIGHT) {
                    markLost(newest);
                    urgent = true;
                    break;
                }
            }
        }
    }

    /** Handles the expiry of T3-rtx (RFC 9260 §6.3.3). */
    private void timeOut(long nowNs) {
        listener.count("sctp-timeouts");
        // If a chunk was reported in a gap block but is now the first one missing, the receiver has discarded it.
        boolean reneged = outstanding.element().state == State.ACKED;
        for (Fragment fragment : outstanding) {
            if (fragment.state == State.IN_FLIGHT || (reneged && fragment.state == State.ACKED)) {
                markLost(fragment);
            }
        }
        inFlight.clear();
        window.timedOut(writer.number());
        forwardDue = true;
        lossNs = Env.NEVER;
        timeouts++;
        restartTimers(nowNs);
    }

    // ---- transmission

    /** Writes the chunks that the windows permit. */
    void flush(long nowNs) {
        boolean wasIdle = outstanding.isEmpty();
        if (wasIdle && queue.hasTurns() && nowNs - lastSentNs > rtt.timeoutNs(0)) {
            window.restart();
        }
        retransmit(nowNs);
        if (lost.isEmpty()) {
            sendNewData(nowNs);
        }
        urgent = false;
        forward(nowNs);
        if (wasIdle) {
            restartTimers(nowNs);
        }
    }

    private void retransmit(long nowNs) {
        for (Fragment fragment = lost.peek(); fragment != null; fragment = lost.peek()) {
            if (fragment.state == State.LOST && isExhausted(fragment, nowNs)) {
                abandon(fragment.message);
                change(fragment, State.ABANDONED);
            } else if (fragment.state == State.LOST) {
                if (flightBytes >= window.bytes() && !urgent) {
                    return;
                }
                urgent = false;
                listener.count("sctp-retransmitted");
                transmit(fragment, true, nowNs);
            }
            lost.remove();
        }
    }

    private static boolean isExhausted(Fragment fragment, long nowNs) {
        SendQueue.Message message = fragment.message;
        long limit = message.delivery.retransmissionsMax();
        return message.abandoned
                || nowNs > message.expiresNs
                || (limit != Delivery.UNLIMITED && fragment.transmissions > limit);
    }

    private void abandon(SendQueue.Message message) {
        if (message.abandoned) {
            return;
        }
        message.abandoned = true;
        listener.count("sctp-abandoned");
        if (message.offset < message.data.length) {
            // The rest gets a TSN that is never sent, so that a FORWARD-TSN follows even if all fragments arrived.
            assign(message, message.data.length - message.offset).state = State.ABANDONED;
        }
    }

    private Fragment assign(SendQueue.Message message, int length) {
        Fragment fragment = new Fragment(nextTsn++, message, length);
        outstanding.add(fragment);
        outstandingBytes += length;
        queue.assign(message, length, fragment.tsn);
        return fragment;
    }

    private void sendNewData(long nowNs) {
        int payloadMax = writer.valueBytesMax() - (Chunk.DATA_HEADER_BYTES - Chunk.HEADER_BYTES);
        while (flightBytes < window.bytes()
                && outstandingBytes < config.windowBytes()
                && outstanding.size() < OUTSTANDING_MAX) {
            SendQueue.Message message = queue.peek(nowNs);
            if (message == null) {
                return;
            }
            int length = Math.min(payloadMax, message.data.length - message.offset);
            // One chunk may probe a closed window (RFC 9260 §6.1 A).
            if (flightPayloadBytes + length > remoteWindow && !outstanding.isEmpty()) {
                return;
            }
            Fragment fragment = assign(message, length);
            // The receiver must not delay its SACK if nothing else can be sent until then (RFC 7053 §4.2).
            boolean blocks = flightPayloadBytes + 2L * length > remoteWindow || window.bytes() <= 2L * payloadMax;
            transmit(fragment, blocks || !queue.hasTurns(), nowNs);
        }
    }

    private void transmit(Fragment fragment, boolean sackImmediately, long nowNs) {
        SendQueue.Message message = fragment.message;
        int flags = (fragment.offset == 0 ? Chunk.BEGINNING : 0)
                | (fragment.offset + fragment.length == message.data.length ? Chunk.END : 0)
                | (message.delivery.ordered() ? 0 : Chunk.UNORDERED)
                | (sackImmediately ? Chunk.SACK_IMMEDIATELY : 0);
        writer.chunk(Chunk.DATA, flags, Chunk.DATA_HEADER_BYTES - Chunk.HEADER_BYTES + fragment.length)
                .putInt((int) fragment.tsn)
                .putChar((char) message.stream.id)
                .putChar((char) message.sequence)
                .putInt(message.protocol)
                .put(message.data, fragment.offset, fragment.length);
        change(fragment, State.IN_FLIGHT);
        fragment.transmissions++;
        fragment.packet = writer.number();
        fragment.sentNs = nowNs;
        lastSentNs = nowNs;
        inFlight.add(fragment);
    }

    /** Asks the receiver to skip the abandoned messages that follow its cumulative TSN (RFC 3758 §3.5). */
    private void forward(long nowNs) {
        if (outstanding.isEmpty() || !outstanding.element().message.abandoned) {
            return;
        }
        long tsn = cumulativeAck;
        Map<Integer, Integer> sequences = new LinkedHashMap<>();
        for (Fragment fragment : outstanding) {
            SendQueue.Message message = fragment.message;
            if (!message.abandoned || (fragment.offset == 0 && sequences.size() == FORWARD_STREAMS_MAX)) {
                break;
            }
            tsn = fragment.tsn;
            if (message.delivery.ordered()) {
                sequences.put(message.stream.id, message.sequence);
            }
        }
        if (tsn > cumulativeAck && (forwardDue || tsn > forwardedTsn)) {
            ByteBuffer chunk =
                    writer.chunk(Chunk.FORWARD_TSN, 0, 4 + 4 * sequences.size()).putInt((int) tsn);
            sequences.forEach((stream, sequence) -> chunk.putInt((stream << 16) | sequence));
            forwardedTsn = tsn;
            forwardedNs = nowNs;
            forwardDue = false;
        }
    }
}
