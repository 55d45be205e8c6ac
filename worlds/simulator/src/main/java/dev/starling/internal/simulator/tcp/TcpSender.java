package dev.starling.internal.simulator.tcp;

import dev.starling.internal.simulator.time.SimEvent;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The sending half of a simulated TCP connection, configured by {@link TcpParameters}. It buffers copies of written data
 * until the windows allow sending. After that, only the flights hold the data.
 */
public final class TcpSender implements SimEvent {
    private static final int INITIAL_WINDOW_SEGMENTS = 10;
    private static final long RTO_MAX_NS = 120_000_000_000L;

    /**
     * An acknowledgement with its arrival time, the number of acknowledged bytes and the right edge of the receive
     * window.
     */
    private record Ack(long atNs, int bytes, long edge) {}

    /** One lost transmission of a segment. */
    private record Loss(TcpSegment segment, long sentNs, int attempt) {}

    private final TcpConnection connection;
    /** The losses that wait for their timeouts. */
    private final Set<Loss> undetected = new LinkedHashSet<>();

    private @Nullable Deque<byte[]> written;
    /** The number of bytes of the first array that have been sent. */
    private int headAt;

    private @Nullable Deque<Ack> acks;
    /** The lost segments that wait for retransmission. */
    private @Nullable Deque<TcpSegment> retransmitQueue;

    private long writtenBytes;
    /** The sequence number up to which data has been flushed and may be sent. */
    private long flushed;

    private long sent;
    /** The known right edge of the receive window. */
    private long edge;
    /** The number of bytes that have been sent and not acknowledged. */
    private long inFlight;

    /**
     * The peak of the data in flight in the last round trip, and the sequence number whose acknowledgement ends that
     * round trip.
     */
    private long peak;

    private long peakUntil;
    /** The congestion window and the slow start threshold. */
    private long window;

    private long threshold = Long.MAX_VALUE;
    /** The number of bytes acknowledged since the window last grew. */
    private long grown;
    /** Losses below this sequence number belong to the same congestion event. */
    private long recover;

    /** The time at which the uplink accepts the next flight. */
    private long busyUntilNs;

    private long wakeNs = Long.MAX_VALUE;
    /** Whether the sender waits for an acknowledgement that has not been scheduled yet. */
    private boolean blocked;

    private boolean pumping;
    private boolean ending;
    private boolean ended;

    public TcpSender(TcpConnection connection) {
        this.connection = connection;
        TcpParameters model = connection.parameters();
        edge = model.receiveBytes();
        int segment = connection.wire().segmentBytes(connection.host.host);
        window = Math.min((long) INITIAL_WINDOW_SEGMENTS * segment, model.windowBytesMax());
    }

    /** Buffers a copy of the data. */
    public void write(ByteBuffer data) {
        int bytes = data.remaining();
        if (bytes == 0 || ending) {
            data.position(data.limit());
            return;
        }
        byte[] copy = new byte[bytes];
        data.get(copy);
        Deque<byte[]> queue = written;
        if (queue == null) {
            queue = new ArrayDeque<>(2);
            written = queue;
        }
        queue.add(copy);
        writtenBytes += bytes;
    }

    /** Allows the written data to be sent after the current event. */
    public void flush() {
        flushed = writtenBytes;
        if (!pumping && flushed > sent) {
            pumping = true;
            connection.time().soon(this::pump);
        }
    }

    /** Sends a FIN after the written data. */
    public void finish() {
        ending = true;
        flushed = writtenBytes;
        if (!pumping) {
            pumping = true;
            connection.time().soon(this::pump);
        }
    }

    /** Returns whether the FIN has been sent. */
    public boolean ended() {
        return ended;
    }

    /** Discards all unsent data. */
    public void drop() {
        written = null;
        retransmitQueue = null;
        acks = null;
    }

    private long nowNs() {
        return connection.time().nowNs();
    }

    /** Sends as much as the windows and the uplink allow. */
    private void pump() {
        pumping = false;
        if (connection.gone()) {
            return;
        }
        takeAcks();
        int left = 0;
        while (retransmit() && (flushed > sent || (ending && !ended))) {
            int bytes = next();
            if (bytes < 0) {
                break;
            }
            transmit(bytes);
            left += bytes;
        }
        TcpConnectionListener link = connection.link();
        if (link != null && (left > 0 || ended)) {
            link.sent(left);
        }
    }

    /** Returns the size of the next flight, or −1 if the sender has to wait. */
    private int next() {
        if (busyUntilNs > nowNs()) {
            wake(busyUntilNs);
            return -1;
        }
        TcpNetwork wire = connection.wire();
        int each = wire.segmentBytes(connection.host.host);
        int bytes = (int) Math.min(flushed - sent, wire.flightBytes(connection.host.host, maxFlight(each)));
        long room = Math.min(window - inFlight, edge - sent);
        if (bytes <= room) {
            return bytes;
        }
        // Wait for a part of the window to open, so that large flights do not degrade into small ones.
        long worthwhile = Math.min(bytes, Math.max(each, window / 8));
        if (room >= worthwhile || (room > 0 && inFlight == 0)) {
            return (int) (room < each ? room : room / each * each);
        }
        awaitAck();
        return -1;
    }

    /**
     * Returns the maximum flight size. A window above the initial size takes at least four flights, because real
     * acknowledgements are spread out.
     */
    private long maxFlight(int each) {
        return Math.max((long) INITIAL_WINDOW_SEGMENTS * each, window / 4);
    }

    private void awaitAck() {
        Deque<Ack> known = acks;
        Ack first = known == null ? null : known.peek();
        blocked = first == null;
        if (first != null) {
            wake(first.atNs());
        }
    }

    private void transmit(int bytes) {
        boolean last = ending && sent + bytes == writtenBytes;
        byte[] head = written == null ? null : written.peek();
        TcpSegment flight;
        if (head != null && head.length - headAt >= bytes) {
            flight = TcpSegment.data(connection, sent, head, headAt, bytes, last);
            consume(bytes);
        } else {
            byte[] data = new byte[bytes];
            gather(data);
            flight = TcpSegment.data(connection, sent, data, 0, bytes, last);
        }
        sent += bytes;
        inFlight += bytes;
        notePeak();
        ended |= last;
        busyUntilNs = connection.wire().send(flight);
    }

    /** Tracks how much of the window was used in the last round trip. */
    private void notePeak() {
        if (inFlight > peak || sent - inFlight >= peakUntil) {
            peak = inFlight;
            peakUntil = sent;
        }
    }

    private void gather(byte[] into) {
        Deque<byte[]> queue = written;
        int at = 0;
        while (queue != null && at < into.length) {
            byte[] head = queue.element();
            int bytes = Math.min(head.length - headAt, into.length - at);
            System.arraycopy(head, headAt, into, at, bytes);
            at += bytes;
            consume(bytes);
        }
    }

    private void consume(int bytes) {
        Deque<byte[]> queue = written;
        headAt += bytes;
        if (queue != null && !queue.isEmpty() && headAt == queue.element().length) {
            queue.remove();
            headAt = 0;
            if (queue.isEmpty()) {
                written = null;
            }
        }
    }

    private void wake(long atNs) {
        if (atNs < wakeNs) {
            wakeNs = atNs;
            connection.time().schedule(atNs, this);
        }
    }

    @Override
    public void fire() {
        if (wakeNs == nowNs()) {
            wakeNs = Long.MAX_VALUE;
            pump();
        }
    }

    /** Schedules an acknowledgement. It causes an event only if the sender is waiting for it. */
    public void ack(long atNs, int bytes, long roomUntil) {
        takeAcks();
        Deque<Ack> known = acks;
        if (known == null) {
            known = new ArrayDeque<>(2);
            acks = known;
        }
        known.add(new Ack(atNs, bytes, roomUntil));
        if (blocked) {
            blocked = false;
            wake(known.element().atNs());
        }
    }

    private void takeAcks() {
        Deque<Ack> known = acks;
        if (known == null) {
            return;
        }
        long now = nowNs();
        Ack first = known.peek();
        while (first != null && first.atNs() <= now) {
            known.remove();
            edge = Math.max(edge, first.edge());
            if (2 * peak >= window) {
                grow(first.bytes());
            }
            inFlight -= first.bytes();

            first = known.peek();
        }
        if (first == null) {
            acks = null;
        }
    }

    /** Grows the window by slow start, and later by one segment per round trip. An unused window does not grow. */
    private void grow(int bytes) {
        long most = connection.parameters().windowBytesMax();
        if (window < threshold) {
            window = Math.min(most, window + bytes);
            return;
        }
        grown += bytes;
        if (grown >= window) {
            grown -= window;
            window = Math.min(most, window + connection.wire().segmentBytes(connection.host.host));
        }
    }

    /** Schedules the detection of a lost flight or part of a flight. */
    public void lost(TcpSegment segment, long atNs) {
        segment.timedOut = !segment.lossWasTransient || segment.attempts > 0;
        if (segment.timedOut) {
            awaitTimeout(segment);
            return;
        }
        long knownNs = atNs + connection.roundTripNs() / 2;
        connection.time().schedule(Math.max(nowNs(), knownNs), segment.lossDetected());
    }

    private void awaitTimeout(TcpSegment segment) {
        Loss loss = new Loss(segment, segment.sentNs, segment.attempts);
        undetected.add(loss);
        SimEvent timeout = () -> detect(loss);
        connection.time().schedule(Math.max(nowNs(), timeoutNs(segment)), timeout);
    }

    /**
     * Lets an acknowledgement reveal earlier losses, whatever their backoff (RFC 8985). Only that of a
     * retransmission counts, because a kernel sends no new data after a timeout.
     */
    void revealLossesBefore(TcpSegment acknowledged, long acknowledgedNs) {
        if (!undetected.isEmpty() && acknowledged.attempts > 0) {
            long sentNs = acknowledged.sentNs;
            connection.time().schedule(acknowledgedNs, (SimEvent) () -> undetected.stream()
                    .filter(loss -> loss.sentNs() < sentNs)
                    .sorted(Comparator.comparingLong(loss -> loss.segment().seq))
                    .toList()
                    .forEach(this::detect));
        }
    }

    private void detect(Loss loss) {
        if (undetected.remove(loss)) {
            connection.onLossDetected(loss.segment());
        }
    }

    private long timeoutNs(TcpSegment segment) {
        long first = connection.roundTripNs()
                + connection.parameters().rtoBeyondRtt().toNanos();
        long rtoNs = Math.min(first << Math.min(segment.attempts, 16), RTO_MAX_NS);
        long endNs = segment.firstSentNs + connection.parameters().giveUp().toNanos();
        return Math.min(segment.sentNs + rtoNs, endNs);
    }

    /** Handles a detected loss, after later data has arrived or the timeout has elapsed. */
    public void onLossDetected(TcpSegment segment) {
        if (!segment.timedOut && sent <= segment.end()) {
            segment.timedOut = true;
            awaitTimeout(segment);
            return;
        }
        if (segment.timedOut
                && nowNs() - segment.firstSentNs
                        >= connection.parameters().giveUp().toNanos()) {
            connection.fail("timeout", "bytes were not acknowledged in time");
            return;
        }
        if (segment.seq >= recover) {
            shrink(segment.timedOut);
        }
        segment.attempts++;
        inFlight -= segment.length;
        Deque<TcpSegment> waiting = retransmitQueue;
        if (waiting == null) {
            waiting = new ArrayDeque<>(2);
            retransmitQueue = waiting;
        }
        waiting.add(segment);
        pump();
    }

    /** Sends retransmissions first, as far as the window allows (RFC 6675 §5). Returns false if the window is full. */
    private boolean retransmit() {
        Deque<TcpSegment> waiting = retransmitQueue;
        while (waiting != null) {
            TcpSegment first = waiting.element();
            int each = connection.wire().segmentBytes(connection.host.host);
            long room = inFlight == 0 ? Math.max(window, each) : window - inFlight;
            if (room < Math.min(first.length, each)) {
                awaitAck();
                return false;
            }
            int bytes = (int) Math.min(first.length, Math.max(each, room / each * each));
            waiting.remove();
            if (bytes < first.length) {
                waiting.addFirst(first.part(bytes, first.length));
            }
            if (waiting.isEmpty()) {
                waiting = null;
                retransmitQueue = null;
            }
            inFlight += bytes;
            connection.wire().send(first.part(0, bytes));
        }
        return true;
    }

    private void shrink(boolean timedOut) {
        int each = connection.wire().segmentBytes(connection.host.host);
        threshold = Math.max(timedOut ? window / 2 : window * 7 / 10, 2L * each);
        window = timedOut ? each : threshold;
        recover = sent;
        grown = 0;
    }
}
