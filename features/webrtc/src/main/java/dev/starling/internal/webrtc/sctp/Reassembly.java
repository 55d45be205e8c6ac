package dev.starling.internal.webrtc.sctp;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Joins fragments into messages and delivers the ordered ones in the order of their stream (RFC 9260 §6.6, §6.9). */
final class Reassembly {
    /** The memory of a stored fragment beside its data. It counts against the window, which bounds tiny fragments. */
    private static final int FRAGMENT_OVERHEAD_BYTES = 64;

    private static final class Piece {
        final byte[] data;

        @Nullable
        Piece next;

        Piece(byte[] data) {
            this.data = data;
        }
    }

    /** Fragments of one message with consecutive TSNs. */
    static final class Run {
        private final long firstTsn;
        private final int stream;
        private final int sequence;
        private final int protocol;
        private final Piece head;
        private Piece tail;
        private long lastTsn;
        private int flags;
        private int bytes;

        Run(long tsn, int flags, int stream, int sequence, int protocol, byte[] data) {
            this.flags = flags;
            this.stream = stream;
            this.sequence = sequence;
            this.protocol = protocol;
            firstTsn = tsn;
            lastTsn = tsn;
            head = new Piece(data);
            tail = head;
            bytes = data.length;
        }

        private boolean has(int flag) {
            return (flags & flag) != 0;
        }

        private boolean precedes(Run next) {
            return lastTsn + 1 == next.firstTsn && !has(Chunk.END) && !next.has(Chunk.BEGINNING);
        }

        private void append(Run next) throws ProtocolViolation {
            if (stream != next.stream || has(Chunk.UNORDERED) != next.has(Chunk.UNORDERED)) {
                throw new ProtocolViolation("consecutive fragments belong to different messages");
            }
            tail.next = next.head;
            tail = next.tail;
            lastTsn = next.lastTsn;
            bytes += next.bytes;
            flags |= next.flags & Chunk.END;
        }

        private long cost() {
            return bytes + FRAGMENT_OVERHEAD_BYTES * (lastTsn - firstTsn + 1);
        }

        private byte[] joined() {
            if (head.next == null) {
                return head.data;
            }
            ByteBuffer message = ByteBuffer.allocate(bytes);
            for (Piece piece = head; piece != null; piece = piece.next) {
                message.put(piece.data);
            }
            return message.array();
        }
    }

    /** The incoming direction of a stream. Its 16-bit sequence numbers are unwrapped. */
    private static final class Stream {
        final TreeMap<Long, Run> waiting = new TreeMap<>();
        long next;

        long unwrap(int sequence) {
            short distance = (short) (sequence - next);
            return next + distance;
        }
    }

    private final SctpConfig config;
    private final SctpMachine.Listener listener;
    /** The incomplete runs by their first TSN. */
    private final TreeMap<Long, Run> runs = new TreeMap<>();

    private final Map<Integer, Stream> streams = new HashMap<>();
    private long heldBytes;

    Reassembly(SctpConfig config, SctpMachine.Listener listener) {
        this.config = config;
        this.listener = listener;
    }

    long heldBytes() {
        return heldBytes;
    }

    /** Adds a fragment whose TSN is new. */
    void add(Run fragment) throws ProtocolViolation {
        heldBytes += fragment.cost();
        Run run = fragment;
        Map.Entry<Long, Run> before = fragment.has(Chunk.BEGINNING) ? null : runs.lowerEntry(fragment.firstTsn);
        boolean stored = before != null && before.getValue().precedes(fragment);
        if (before != null && stored) {
            run = before.getValue();
            run.append(fragment);
        }
        Run after = run.has(Chunk.END) ? null : runs.get(run.lastTsn + 1);
        if (after != null && run.precedes(after)) {
            runs.remove(after.firstTsn);
            run.append(after);
        }
        if (run.bytes > config.messageBytesMax()) {
            throw new ProtocolViolation("a message exceeds the limit of " + config.messageBytesMax() + " bytes");
        }
        if (run.has(Chunk.BEGINNING) && run.has(Chunk.END)) {
            runs.remove(run.firstTsn);
            complete(run);
        } else if (!stored) {
            runs.put(run.firstTsn, run);
        }
    }

    private void complete(Run message) throws ProtocolViolation {
        if (message.has(Chunk.UNORDERED)) {
            deliver(message);
            return;
        }
        Stream stream = stream(message.stream);
        long sequence = stream.unwrap(message.sequence);
        if (sequence == stream.next) {
            stream.next++;
            deliver(message);
            deliverWaiting(stream);
        } else if (sequence < stream.next || stream.waiting.putIfAbsent(sequence, message) != null) {
            heldBytes -= message.cost();
            listener.count("sctp-stale-message");
        }
    }

    private Stream stream(int id) throws ProtocolViolation {
        Stream stream = streams.computeIfAbsent(id, any -> new Stream());
        if (streams.size() > config.streamsMax()) {
            throw new ProtocolViolation("the remote peer uses more than " + config.streamsMax() + " streams at once");
        }
        return stream;
    }

    private void deliverWaiting(Stream stream) {
        while (!stream.waiting.isEmpty() && stream.waiting.firstKey() <= stream.next) {
            Map.Entry<Long, Run> first = stream.waiting.pollFirstEntry();
            stream.next = Math.max(stream.next, first.getKey() + 1);
            deliver(first.getValue());
        }
    }

    private void deliver(Run message) {
        heldBytes -= message.cost();
        listener.received(message.stream, message.protocol, message.joined());
    }

    /** Discards the fragments of messages that the sender has abandoned (RFC 3758 §3.6). */
    void discardThrough(long tsn) {
        while (!runs.isEmpty() && runs.firstKey() <= tsn) {
            heldBytes -= runs.pollFirstEntry().getValue().cost();
        }
    }

    /** Stops waiting for the ordered messages of a stream up to the given one. */
    void skipThrough(int id, int sequence) throws ProtocolViolation {
        Stream stream = stream(id);
        stream.next = Math.max(stream.next, stream.unwrap(sequence) + 1);
        deliverWaiting(stream);
    }

    /** Returns the streams that have carried an ordered message since their last reset, in ascending order. */
    List<Integer> streams() {
        return streams.keySet().stream().sorted().toList();
    }

    void reset(int id) {
        Stream stream = streams.remove(id);
        if (stream != null) {
            stream.waiting.values().forEach(message -> heldBytes -= message.cost());
        }
    }
}
