package dev.starling.internal.webrtc.sctp;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The messages that have not been fragmented yet. Streams take turns by message, because the fragments of one message
 * need consecutive TSNs. A reset waits in its stream's queue, so later messages are held until it has completed.
 */
final class SendQueue {
    /** A message, or the marker for a reset if it has no data. */
    static final class Message {
        final Stream stream;
        final int protocol;
        final byte[] data;
        final Delivery delivery;
        final long expiresNs;
        /** The number of bytes that have been assigned to chunks. */
        int offset;

        int sequence;
        boolean abandoned;

        private Message(Stream stream, int protocol, byte[] data, Delivery delivery, long expiresNs) {
            this.stream = stream;
            this.protocol = protocol;
            this.data = data;
            this.delivery = delivery;
            this.expiresNs = expiresNs;
        }

        boolean isReset() {
            return data.length == 0;
        }
    }

    /** The outgoing direction of a stream. */
    static final class Stream {
        final int id;
        /** The last TSN that was assigned to this stream. */
        long lastTsn = Long.MIN_VALUE;

        private final ArrayDeque<Message> messages = new ArrayDeque<>(2);
        private int nextSequence;
        private int resets;
        /** Whether the stream is waiting for its turn or for its reset. */
        private boolean scheduled;

        private Stream(int id) {
            this.id = id;
        }
    }

    private final SctpMachine.Listener listener;
    private final Map<Integer, Stream> streams = new HashMap<>();
    private final ArrayDeque<Stream> turns = new ArrayDeque<>(2);
    /** The streams whose queue starts with a reset that has not been requested yet. */
    private final ArrayDeque<Stream> awaitingReset = new ArrayDeque<>(2);

    private long bytes;
    private int resets;

    SendQueue(SctpMachine.Listener listener) {
        this.listener = listener;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the number of messages that have not been sent completely, except those of one payload protocol. */
    long unsentMessages(int exceptProtocol) {
        return streams.values().stream()
                .flatMap(stream -> stream.messages.stream())
                .filter(message -> !message.isReset() && !message.abandoned && message.protocol != exceptProtocol)
                .count();
    }

    int pendingResets() {
        return resets;
    }

    boolean isResetting(int id) {
        Stream stream = streams.get(id);
        return stream != null && stream.resets > 0;
    }

    boolean hasTurns() {
        return !turns.isEmpty();
    }

    void add(int id, int protocol, byte[] data, Delivery delivery, long expiresNs) {
        Stream stream = streams.computeIfAbsent(id, Stream::new);
        stream.messages.add(new Message(stream, protocol, data, delivery, expiresNs));
        bytes += data.length;
        if (data.length == 0) {
            stream.resets++;
            resets++;
        }
        schedule(stream);
    }

    private void schedule(Stream stream) {
        if (!stream.scheduled && !stream.messages.isEmpty()) {
            stream.scheduled = true;
            (stream.messages.element().isReset() ? awaitingReset : turns).add(stream);
        }
    }

    /** Abandons the messages of a stream that have not been started, except those of one payload protocol. */
    void discard(int id, int keptProtocol) {
        Stream stream = streams.get(id);
        if (stream == null) {
            return;
        }
        for (Iterator<Message> earlier = stream.messages.descendingIterator(); earlier.hasNext(); ) {
            Message message = earlier.next();
            if (message.isReset()) {
                return; // Anything before it belongs to an earlier use of the stream.
            }
            message.abandoned |= message.offset == 0 && message.protocol != keptProtocol;
        }
    }

    /** Returns the message whose turn it is, or null. Messages that have expired before their turn are dropped. */
    @Nullable
    Message peek(long nowNs) {
        while (!turns.isEmpty()) {
            Message message = turns.element().messages.element();
            if (message.offset > 0 || (!message.abandoned && message.expiresNs >= nowNs)) {
                return message;
            }
            if (!message.abandoned) {
                listener.count("sctp-abandoned");
            }
            advance(message, message.data.length, message.stream.lastTsn, false);
        }
        return null;
    }

    /** Records that the next bytes of the message from {@link #peek} now have a TSN. */
    void assign(Message message, int length, long tsn) {
        advance(message, length, tsn, true);
    }

    private void advance(Message message, int length, long tsn, boolean sent) {
        Stream stream = message.stream;
        if (sent && message.offset == 0 && message.delivery.ordered()) {
            message.sequence = stream.nextSequence;
            stream.nextSequence = (stream.nextSequence + 1) & 0xffff;
        }
        stream.lastTsn = tsn;
        message.offset += length;
        bytes -= length;
        if (message.offset == message.data.length) {
            turns.remove();
            stream.messages.remove();
            stream.scheduled = false;
            schedule(stream);
            // A message before a reset belongs to a channel that is closing, and its id may be in use again.
            if (stream.resets == 0) {
                listener.dequeued(stream.id, message.protocol, message.data.length);
            }
        }
    }

    /** Removes and returns up to {@code max} streams that can be reset because all their data has been acknowledged. */
    List<Stream> takeResettable(long cumulativeAck, int max) {
        if (awaitingReset.isEmpty()) {
            return List.of();
        }
        List<Stream> ready = new ArrayList<>();
        for (Iterator<Stream> all = awaitingReset.iterator(); all.hasNext() && ready.size() < max; ) {
            Stream stream = all.next();
            if (stream.lastTsn <= cumulativeAck) {
                ready.add(stream);
                all.remove();
            }
        }
        return ready;
    }

    /** Resumes a stream after the response to its reset. */
    void resetAnswered(Stream stream, boolean performed) {
        stream.messages.remove();
        stream.resets--;
        resets--;
        stream.scheduled = false;
        if (performed) {
            stream.nextSequence = 0;
        }
        if (stream.messages.isEmpty() && stream.nextSequence == 0) {
            streams.remove(stream.id);
        }
        schedule(stream);
    }
}
