package dev.starling.net.quic;

import dev.starling.core.Env;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicChannel;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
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

    final StreamLimits limits = new StreamLimits();
    final SendCapacity capacity;
    final QuiescenceDetector quiescence;
    final UnconfirmedFins unconfirmedFins;
    final FinNotices notices;
    // The written bytes of all streams: still buffered, sent or discarded on purpose, and lost.
    long waitingBytes;
    long takenBytes;
    long undeliveredBytes;

    private final QuicLink link;
    /** The streams that were written to or finished since the last {@link #flush}. */
    private final SequencedSet<SendingPart> outputs = new LinkedHashSet<>();

    /** The streams whose bare FIN waits until quiche can send it immediately. */
    private final List<SendingPart> waitingFins = new ArrayList<>();

    private final RepeatableFin end = new RepeatableFin();

    private boolean congested;

    /** The streams that have data but no send capacity. */
    private final Set<SendingPart> blocked = new LinkedHashSet<>();

    private long stuckNs;

    /** The total number of bytes passed to quiche. */
    private long submittedBytes;
    /** The bytes passed to quiche that it has not accepted yet. */
    private long unacceptedBytes;

    SendScheduler(QuicLink link, QuicChannel channel) {
        this.link = link;
        capacity = new SendCapacity(channel, link.path());
        quiescence = new QuiescenceDetector(link.path());
        unconfirmedFins = new UnconfirmedFins(capacity, quiescence);
        notices = new FinNotices(channel, link::scheduleNotification);
    }

    /** Accounts for bytes that have left a send buffer. */
    void dequeued(int bytes, boolean asWanted) {
        waitingBytes -= bytes;
        takenBytes += asWanted ? bytes : 0;
        undeliveredBytes += asWanted ? 0 : bytes;
    }

    void pushSoon(SendingPart stream) {
        outputs.add(stream);
    }

    /** Sends a FIN after all of a stream's data has been sent. It needs a packet of its own, which may be lost. */
    void sendBareFin(SendingPart stream) {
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

    private void sendFin(SendingPart part) {
        if (part.finWrites == 0) {
            notices.add(part.stream.number, part.sentBytes(), link.loop().nowNs());
            link.scheduleNotification();
        }
        Runnable send = () -> unconfirmedFins.send(part, link.loop().nowNs());
        part.pendingFin = link.sender().sendFinRepeatedly(link.remote(), quiescence.rttNs(), send);
        congested = part.pendingFin != null;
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
    void markBlocked(SendingPart stream, long nowNs) {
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
        while (!outputs.isEmpty()) {
            push(outputs.removeFirst(), turnBytes(), nowNs);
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
            SendingPart asked = blocked.stream()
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
        List<SendingPart> again =
                blocked.stream().filter(one -> one.hasBulkOutput() == bulk).toList();
        int turn = turnBytes();
        List<SendingPart> served = new ArrayList<>();
        again.forEach(blocked::remove);
        for (SendingPart stream : again) {
            long before = stream.sentBytes();
            push(stream, turn, nowNs);
            // A single byte is only a probe.
            if (stream.sentBytes() > before + 1) {
                served.add(stream);
            }
        }
        // The streams that got no capacity are first in the next round.
        for (SendingPart stream : served) {
            if (blocked.remove(stream)) {
                blocked.add(stream);
            }
        }
    }

    private int turnBytes() {
        return Math.max(TURN_BYTES_MIN, ROUND_BYTES / Math.max(1, blocked.size()));
    }

    /** Bulk data waits for the FINs. quiche accepts more than it can send, and a FIN fits only when that backlog is gone. */
    private void push(SendingPart stream, int turnBytes, long nowNs) {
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
        if (nowNs >= notices.deadlineNs()) {
            notices.send(nowNs);
        }
    }

    long deadlineNs() {
        return Math.min(
                isBlocked() ? stuckNs : Env.NEVER, Math.min(unconfirmedFins.deadlineNs(), notices.deadlineNs()));
    }

    void remove(SendingPart stream) {
        blocked.remove(stream);
    }

    void release() {
        end.release();
    }
}
