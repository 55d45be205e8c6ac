package dev.starling.internal.inspector.recording;

import dev.starling.internal.inspector.recording.Entry.Link;
import dev.starling.internal.inspector.recording.Entry.Message;
import dev.starling.internal.inspector.recording.Entry.Span;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** One end of a stream. A write has arrived when the other end has received the stream up to the write's last byte. */
final class StreamEnd {
    /** Writes within this time are one message, such as a length prefix and its payload. */
    private static final long COALESCE_NS = 1_000_000;
    /** Further writes are added to the last message. */
    private static final int IN_FLIGHT_MAX = 1024;

    final ConnectionEnd connection;
    final Span span;
    final boolean outbound;
    private final Recording recording;
    private final boolean remoteObserved;
    private final Deque<Message> inFlight = new ArrayDeque<>(2);
    private @Nullable StreamEnd remote;
    private @Nullable Message lastOneSidedWrite;
    private @Nullable Message lastOneSidedArrival;
    /** The bytes of the first message in flight that have arrived. */
    private long arrivedBytes;

    private long lastArrivalNs;
    private long writeClosedNs = Entry.OPEN;
    private boolean readClosed;
    private @Nullable String endReason;

    StreamEnd(Recording recording, ConnectionEnd connection, String protocol, boolean outbound) {
        this.recording = recording;
        this.connection = connection;
        this.outbound = outbound;
        Link link = connection.link;
        remoteObserved = link.remote().observed;
        span = recording.span(
                Kind.ofProtocol(protocol), outbound ? "open" : "serve", link.lane(), link.remote(), recording.nowNs());
        span.detail = link.route().toString();
    }

    /** Records the request to open the stream, as a message without data. */
    void requested() {
        wrote(ByteBuffer.allocate(0));
    }

    /** Joins this outbound end with the end that has accepted it. */
    void pair(StreamEnd inbound) {
        remote = inbound;
        inbound.remote = this;
        inbound.span.parent = span.id;
        arrived(0);
    }

    void wrote(ByteBuffer data) {
        Message message = remoteObserved ? inFlight.peekLast() : lastOneSidedWrite;
        if (message == null || (!isRecent(message) && inFlight.size() < IN_FLIGHT_MAX)) {
            message = recording.message(span, span.lane, span.remote, recording.nowNs());
            if (remoteObserved) {
                inFlight.addLast(message);
            } else {
                message.oneSided();
                lastOneSidedWrite = message;
            }
        }
        append(message, data);
        if (remote != null && remote.endReason != null) {
            message.lost(recording.nowNs(), "at the receiver, " + remote.endReason);
        }
    }

    void received(ByteBuffer data) {
        if (remote != null && remote.remoteObserved) {
            remote.arrived(data.remaining());
            return;
        }
        if (lastOneSidedArrival == null || !isRecent(lastOneSidedArrival)) {
            lastOneSidedArrival = recording.message(span, span.remote, span.lane, recording.nowNs());
            lastOneSidedArrival.oneSided();
        }
        append(lastOneSidedArrival, data);
    }

    private boolean isRecent(Message message) {
        return recording.nowNs() - message.sentNs < COALESCE_NS;
    }

    private void append(Message message, ByteBuffer data) {
        if (message.bytes < Texts.PREVIEW_BYTES && !span.kind.background()) {
            message.text += recording.preview(data);
        }
        message.bytes += data.remaining();
    }

    private void arrived(int bytes) {
        arrivedBytes += bytes;
        lastArrivalNs = recording.nowNs();
        while (!inFlight.isEmpty() && inFlight.getFirst().bytes <= arrivedBytes) {
            Message message = inFlight.removeFirst();
            arrivedBytes -= message.bytes;
            message.received(recording.nowNs());
        }
    }

    void closedWrite() {
        writeClosedNs = recording.nowNs();
        endIfClosed();
    }

    /** Handles the remote FIN. It is a message of its own only if a reader had to wait for it after the data. */
    void finished() {
        long nowNs = recording.nowNs();
        if (remote != null
                && remote.writeClosedNs != Entry.OPEN
                && !readClosed
                && !span.kind.background()
                && nowNs - remote.lastArrivalNs >= COALESCE_NS) {
            Message fin = recording.message(remote.span, span.remote, span.lane, remote.writeClosedNs);
            fin.text = "end of stream";
            fin.received(nowNs);
        }
        closedRead();
    }

    void closedRead() {
        readClosed = true;
        endIfClosed();
    }

    private void endIfClosed() {
        if (writeClosedNs != Entry.OPEN && readClosed) {
            span.end(recording.nowNs(), "");
        }
    }

    /** Called when the stream has ended normally. Its last writes may still be in flight. */
    void released() {
        span.end(recording.nowNs(), "");
        stopReceiving("the stream was closed");
    }

    void aborted(String reason) {
        span.end(recording.nowNs(), reason);
        lose("at the sender, " + reason);
        stopReceiving(reason);
    }

    private void stopReceiving(String reason) {
        endReason = reason;
        if (remote != null) {
            remote.lose("at the receiver, " + reason);
        }
    }

    private void lose(String reason) {
        inFlight.forEach(message -> message.lost(recording.nowNs(), reason));
    }
}
