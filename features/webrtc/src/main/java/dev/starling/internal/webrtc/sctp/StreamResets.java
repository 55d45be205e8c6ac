package dev.starling.internal.webrtc.sctp;

import dev.starling.core.Env;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/**
 * Resets outgoing streams and answers the remote peer's resets (RFC 6525), which is how data channels close. A reset is
 * requested only after all data of its streams has been acknowledged, so the remote peer never has to defer it.
 *
 * <p>The RFC permits one unanswered request. pion sends many and does not repeat one that was refused, so the remote
 * peer's requests are accepted in any order.
 */
final class StreamResets {
    private static final int OUTGOING_RESET = 13;
    private static final int RESPONSE = 16;
    private static final int LAST_REQUEST_TYPE = 18;

    private static final int NOTHING_TO_DO = 0;
    private static final int PERFORMED = 1;
    private static final int DENIED = 2;
    private static final int BAD_SEQUENCE_NUMBER = 5;
    private static final int IN_PROGRESS = 6;
    private static final int STREAMS_PER_REQUEST_MAX = 256;

    /** The largest distance between the number of a remote request and the expected one. */
    private static final int REQUEST_WINDOW = 1024;

    private static final int DEFERRED_STREAMS_MAX = 4096;

    /** A remote request that waits for the data up to a TSN. */
    private record Deferred(int sequence, long lastTsn, List<Integer> streams) {}

    private final SctpMachine.Listener listener;
    private final SendQueue queue;
    private final Receiver receiver;
    private final Reassembly reassembly;
    private final PacketWriter writer;
    private final RoundTrip rtt;
    private int sequence;
    private List<SendQueue.Stream> requested = List.of();
    private int requestedTsn;
    private int repetitions;
    private long deadlineNs = Env.NEVER;
    /** The lowest number of a remote request that has not arrived. */
    private int remoteSequence;

    /** The higher numbers that have arrived. */
    private final Set<Integer> arrivedEarly = new HashSet<>();

    private final List<Deferred> deferred = new ArrayList<>(0);
    private int deniedSequence;

    StreamResets(
            SctpMachine.Listener listener,
            SendQueue queue,
            Receiver receiver,
            Reassembly reassembly,
            PacketWriter writer,
            RoundTrip rtt) {
        this.listener = listener;
        this.queue = queue;
        this.receiver = receiver;
        this.reassembly = reassembly;
        this.writer = writer;
        this.rtt = rtt;
    }

    /** Sets the first request numbers, which equal the initial TSNs. */
    void start(int localTsn, int remoteTsn) {
        sequence = localTsn;
        remoteSequence = remoteTsn;
        deniedSequence = remoteTsn - 1;
    }

    void receive(ByteBuffer chunk) {
        while (chunk.hasRemaining()) {
            int type = chunk.getChar();
            ByteBuffer value = Chunk.value(chunk);
            if (type == RESPONSE) {
                response(value.getInt(), value.getInt());
            } else if (type >= OUTGOING_RESET && type <= LAST_REQUEST_TYPE) {
                request(type, value.getInt(), value);
            }
        }
    }

    private void request(int type, int number, ByteBuffer value) {
        int ahead = number - remoteSequence;
        if (ahead < -REQUEST_WINDOW || ahead >= REQUEST_WINDOW) {
            respond(number, BAD_SEQUENCE_NUMBER);
        } else if (ahead < 0 || arrivedEarly.contains(number)) {
            respond(number, resultOf(number));
        } else if (type == OUTGOING_RESET) {
            outgoingReset(number, value);
        } else {
            arrived(number);
            deniedSequence = number;
            respond(number, DENIED);
        }
    }

    /** Returns the result for a request that has arrived before. */
    private int resultOf(int number) {
        if (deferred.stream().anyMatch(request -> request.sequence == number)) {
            return IN_PROGRESS;
        }
        return number == deniedSequence ? DENIED : PERFORMED;
    }

    private void arrived(int number) {
        arrivedEarly.add(number);
        while (arrivedEarly.remove(remoteSequence)) {
            remoteSequence++;
        }
    }

    private void outgoingReset(int number, ByteBuffer value) {
        value.getInt(); // The response sequence number, which only incoming resets need.
        long lastTsn = Chunk.unwrap(value.getInt(), receiver.cumulativeTsn());
        List<Integer> streams = new ArrayList<>();
        while (value.remaining() >= 2) {
            streams.add((int) value.getChar());
        }
        // Chromium repeats a deferred request under a new number, and the streams must be reset only once.
        deferred.removeIf(earlier -> earlier.streams.equals(streams));
        Deferred request = new Deferred(number, lastTsn, streams);
        if (lastTsn <= receiver.cumulativeTsn()) {
            arrived(number);
            perform(request);
        } else if (deferredStreams() + streams.size() > DEFERRED_STREAMS_MAX) {
            // Without a response, the remote peer repeats the request.
            listener.count("sctp-too-many-resets");
        } else {
            arrived(number);
            deferred.add(request);
            respond(number, IN_PROGRESS);
        }
    }

    private int deferredStreams() {
        return deferred.stream().mapToInt(request -> request.streams.size()).sum();
    }

    /** Returns whether a chunk belongs to the next use of a stream whose reset is deferred (RFC 6525 §5.2.2 E2). */
    boolean mustWait(int stream, long tsn) {
        return !deferred.isEmpty()
                && deferred.stream()
                        .anyMatch(request -> tsn > request.lastTsn
                                && (request.streams.isEmpty() || request.streams.contains(stream)));
    }

    /** Performs the remote peer's requests whose preceding data has arrived. */
    void performDeferred() {
        if (deferred.isEmpty()) {
            return;
        }
        for (Iterator<Deferred> all = deferred.iterator(); all.hasNext(); ) {
            Deferred request = all.next();
            if (request.lastTsn <= receiver.cumulativeTsn()) {
                all.remove();
                perform(request);
            }
        }
    }

    private void perform(Deferred request) {
        respond(request.sequence, PERFORMED);
        // An empty list means all streams.
        for (int stream : request.streams.isEmpty() ? reassembly.streams() : request.streams) {
            reassembly.reset(stream);
            listener.streamReset(stream);
        }
    }

    private void respond(int number, int result) {
        writer.chunk(Chunk.RE_CONFIG, 0, 12)
                .putChar((char) RESPONSE)
                .putChar((char) 12)
                .putInt(number)
                .putInt(result);
    }

    private void response(int number, int result) {
        if (number != sequence || requested.isEmpty() || result == IN_PROGRESS) {
            return;
        }
        boolean performed = result == PERFORMED || result == NOTHING_TO_DO;
        if (!performed) {
            listener.count("sctp-reset-denied");
        }
        requested.forEach(stream -> queue.resetAnswered(stream, performed));
        requested = List.of();
        sequence++;
        deadlineNs = Env.NEVER;
    }

    long deadlineNs() {
        return deadlineNs;
    }

    /** Sends a new request, or repeats the current one if that is due. */
    void flush(long cumulativeAck, long nowNs) {
        if (requested.isEmpty()) {
            requested = queue.takeResettable(cumulativeAck, STREAMS_PER_REQUEST_MAX);
            requestedTsn = (int) cumulativeAck;
            repetitions = 0;
        } else if (nowNs < deadlineNs) {
            return;
        }
        if (!requested.isEmpty()) {
            int length = 16 + 2 * requested.size();
            ByteBuffer chunk = writer.chunk(Chunk.RE_CONFIG, 0, length)
                    .putChar((char) OUTGOING_RESET)
                    .putChar((char) length)
                    .putInt(sequence)
                    .putInt(remoteSequence - 1)
                    .putInt(requestedTsn);
            requested.forEach(stream -> chunk.putChar((char) stream.id));
            deadlineNs = nowNs + rtt.probeNs(repetitions++);
        }
    }
}
