package dev.starling.net.quic;

import dev.starling.core.Env;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Divides the send capacity of a connection among the data and the FINs of its streams. Confined to the connection's event loop. */
final class SendScheduler {
    /**
     * If no packet arrives for this long while streams are blocked, the capacity that quiche reports is trusted as it
     * is.
     */
    private static final long STUCK_NS = 200_000_000L;

    /** The blocked streams together send about this much in one round, unless their turns would become too short. */
    private static final int ROUND_BYTES = 1 << 20;

    private static final int TURN_BYTES_MIN = 16 << 10;

    private final QuicLink link;
    private final SendCapacity capacity;
    private final QuiescenceDetector quiescence;
    private final UnconfirmedFins unconfirmedFins;
    private final FinNotices notices;
    /** The streams that were written to or finished since the last {@link #flush}. */
    private final ArrayDeque<QuicStream> outputs = new ArrayDeque<>();

    /** The streams whose bare FIN waits until quiche can send it immediately. */
    private final List<QuicStream> waitingFins = new ArrayList<>();

    private final RepeatableFin end = new RepeatableFin();

    private boolean congested;

    /** The streams that have data but no send capacity. */
    private final Set<QuicStream> blocked = new LinkedHashSet<>();

    private long stuckNs;

    /** The total number of bytes passed to quiche. */
    private long submittedBytes;
    /** The bytes passed to quiche that it has not accepted yet. */
    private long unacceptedBytes;

    SendScheduler(
            QuicLink link,
            SendCapacity capacity,
            QuiescenceDetector quiescence,
            UnconfirmedFins unconfirmedFins,
            FinNotices notices) {
        this.link = link;
        this.capacity = capacity;
        this.quiescence = quiescence;
        this.unconfirmedFins = unconfirmedFins;
        this.notices = notices;
    }

    void pushSoon(QuicStream stream) {
        if (!stream.hasOutput) {
            stream.hasOutput = true;
            outputs.add(stream);
        }
    }

    /** Sends a FIN after all of a stream's data has been sent. It needs a packet of its own, which may be lost. */
    void sendBareFin(QuicStream stream) {
        if (congested || unacceptedBytes > 0 || !blocked.isEmpty() || !hasSentAll(stream.reportedCapacity())) {
            if (blocked.isEmpty() && waitingFins.isEmpty()) {
                stuckNs = link.loop().nowNs() + STUCK_NS;
            }
            waitingFins.add(stream);
            link.markBlocked();
        } else {
            link.afterBurst(() -> sendFin(stream));
        }
    }

    private void sendFin(QuicStream stream) {
        if (stream.finWrites() == 0) {
            notices.add(stream.number, stream.sentBytes(), link.loop().nowNs());
            link.scheduleNotification();
        }
        PacketSender.PendingFins waiting = link.sender()
                .sendFinRepeatedly(
                        link.remote(),
                        quiescence.rttNs(),
                        () -> unconfirmedFins.send(stream, link.loop().nowNs()));
        congested = waiting != null;
        stream.setPendingFin(waiting);
    }

    private void repeatUnconfirmedFins() {
        unconfirmedFins.pollDue(link.loop().nowNs()).forEach(this::sendFin);
        link.scheduleNotification();
    }

    /** Returns an empty frame with the FIN bit. */
    DefaultQuicStreamFrame end() {
        return end.frame();
    }

    /** See {@link SendCapacity#hasSentAll}. */
    boolean hasSentAll(long reported) {
        return capacity.hasSentAll(reported, link.sentSinceReceived());
    }

    long lostPackets() {
        return capacity.lostPackets();
    }

    /** Sends the waiting FINs after a burst has freed capacity. */
    private void sendWaitingFins() {
        congested = false;
        while (!waitingFins.isEmpty() && !congested && unacceptedBytes == 0 && capacity.fitsFin()) {
            sendFin(waitingFins.removeFirst());
        }
        if (!waitingFins.isEmpty()) {
            link.markBlocked();
        }
    }

    /** Returns a stream's capacity (see {@link SendCapacity#of}). There is none while quiche has unaccepted writes. */
    long room(long reported, long handedAt) {
        return unacceptedBytes > 0
                ? Long.MIN_VALUE / 2
                : capacity.of(reported, handedAt, link.bursts(), !waitingFins.isEmpty());
    }

    /** Marks a stream as blocked until a packet arrives. */
    void markBlocked(QuicStream stream, long nowNs) {
        if (blocked.isEmpty()) {
            stuckNs = nowNs + STUCK_NS;
        }
        blocked.add(stream);
        link.markBlocked();
    }

    /** Tests whether any stream is blocked. */
    boolean isFull() {
        return unacceptedBytes > 0 || !blocked.isEmpty();
    }

    boolean hasUnacceptedWrites() {
        return unacceptedBytes > 0;
    }

    void handing(int bytes) {
        submittedBytes += bytes;
        unacceptedBytes += bytes;
        capacity.addSubmitted(Math.max(bytes, SendCapacity.FIN_BYTES));
    }

    /** Records that quiche has accepted or rejected a write. */
    void answered(int bytes) {
        unacceptedBytes -= bytes;
        if (unacceptedBytes == 0 && !blocked.isEmpty()) {
            link.markBlocked();
        }
    }

    long handed() {
        return capacity.submittedBytes();
    }

    /** Sends the data that was written since the last call. */
    void flush(long nowNs) {
        long givenBefore = submittedBytes;
        long sentBefore = link.sender().bytes();
        for (QuicStream next = outputs.poll(); next != null; next = outputs.poll()) {
            next.hasOutput = false;
            push(next, turnBytes(), nowNs);
        }
        if (submittedBytes > givenBefore && !link.isAnswering()) {
            congested = link.sender().bytes() - sentBefore < submittedBytes - givenBefore;
        }
    }

    /** Retries the blocked streams. */
    void push(long nowNs) {
        stuckNs = nowNs + STUCK_NS;
        if (!waitingFins.isEmpty()) {
            // A stream with a stalled reader is not probed, because its write would block all others.
            QuicStream asked = blocked.stream()
                    .filter(one -> one.reportedCapacity() > 0)
                    .findFirst()
                    .orElse(waitingFins.getFirst());
            capacity.measure(asked::probeCapacity);
        }
        // Short messages and FINs go before the streams that would take all of the capacity.
        pushBlocked(false, nowNs);
        if (waitingFins.isEmpty()) {
            pushBlocked(true, nowNs);
        } else {
            link.afterBurst(() -> {
                sendWaitingFins();
                pushBlocked(true, nowNs);
            });
        }
    }

    private void pushBlocked(boolean bulk, long nowNs) {
        List<QuicStream> again =
                blocked.stream().filter(one -> one.hasBulkOutput() == bulk).toList();
        int turn = turnBytes();
        List<QuicStream> served = new ArrayList<>();
        again.forEach(blocked::remove);
        for (QuicStream stream : again) {
            long before = stream.sentBytes();
            push(stream, turn, nowNs);
            // A single byte is only a probe.
            if (stream.sentBytes() > before + 1) {
                served.add(stream);
            }
        }
        // The streams that got no capacity are first in the next round.
        for (QuicStream stream : served) {
            if (blocked.remove(stream)) {
                blocked.add(stream);
            }
        }
    }

    private int turnBytes() {
        return Math.max(TURN_BYTES_MIN, ROUND_BYTES / Math.max(1, blocked.size()));
    }

    /** Bulk data waits for the FINs. quiche accepts more than it can send, and a FIN fits only when that backlog is gone. */
    private void push(QuicStream stream, int turnBytes, long nowNs) {
        if (!waitingFins.isEmpty() && stream.hasBulkOutput()) {
            markBlocked(stream, nowNs);
        } else {
            stream.push(turnBytes, nowNs);
        }
    }

    private boolean isBlocked() {
        return !blocked.isEmpty() || !waitingFins.isEmpty();
    }

    void tick(long nowNs) {
        if (isBlocked() && nowNs >= stuckNs) {
            capacity.trustReport();
            link.resumeSending();
        }
        if (nowNs >= unconfirmedFins.deadlineNs()) {
            link.afterBurst(this::repeatUnconfirmedFins);
        }
    }

    long deadlineNs() {
        return Math.min(isBlocked() ? stuckNs : Env.NEVER, unconfirmedFins.deadlineNs());
    }

    void remove(QuicStream stream) {
        blocked.remove(stream);
    }

    void release() {
        end.release();
    }
}
