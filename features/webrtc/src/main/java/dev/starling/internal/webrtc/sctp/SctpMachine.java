package dev.starling.internal.webrtc.sctp;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One SCTP association. Both sides initiate it (RFC 8841 §9.3). {@link #send}, {@link #reset} and {@link #shutdown}
 * only queue their work, so a listener may call them, and {@link #flush} transmits it.
 *
 * <p>DTLS has authenticated the remote peer before the first packet, so the state cookie is a random value.
 */
public final class SctpMachine {
    /** The code of an association that has ended with SHUTDOWN. */
    public static final String SHUT_DOWN = "shut-down";
    /** The code of an association that the remote application has aborted, as a browser does when it closes one. */
    public static final String ABORTED_BY_USER = "aborted-by-remote";

    private static final long HANDSHAKE_TIMEOUT_MAX_NS = 1_600_000_000L;
    private static final long HANDSHAKE_TIMEOUT_FIRST_NS = 200_000_000L;
    private static final long HEARTBEAT_RETRY_NS = 1_000_000_000L;
    private static final int SHUTDOWN_ATTEMPTS = 5;
    /** The time for which the remote peer's data can prolong a shutdown, like T5-shutdown-guard (RFC 9260 §9.2). */
    private static final long SHUTDOWN_GUARD_NS = 4_000_000_000L;

    private static final int COOKIE_BYTES = 16;
    private static final int HEARTBEAT_INFO = 1;
    private static final int CAUSE_USER_ABORT = 12;
    private static final int CAUSE_PROTOCOL_VIOLATION = 13;
    private static final int TAG_REFLECTED = 1;
    private static final int SKIP_IF_UNKNOWN = 0x80;

    /** Receives the outputs. */
    public interface Listener {
        /** Sends the first bytes of an array, which is reused afterwards. */
        void transmit(byte[] packet, int length);

        /** Reports that the association is established. */
        void established();

        /** Delivers a message, whose array the listener then owns. */
        void received(int stream, int protocol, byte[] message);

        /** Reports that a message has left the send queue, because it was sent or has expired. */
        void dequeued(int stream, int protocol, int bytes);

        /** Reports that the remote peer has reset its direction of a stream, after all its messages. */
        void streamReset(int stream);

        /** Reports the end of the association. No output follows. */
        void ended(String code, String reason);

        /** Counts an event, such as a dropped packet. */
        void count(String name);
    }

    private enum State {
        COOKIE_WAIT,
        COOKIE_ECHOED,
        ESTABLISHED,
        SHUTDOWN_PENDING,
        SHUTDOWN_SENT,
        SHUTDOWN_RECEIVED,
        SHUTDOWN_ACK_SENT,
        CLOSED
    }

    private final SctpConfig config;
    private final Listener listener;
    private final Init local;
    private final RoundTrip rtt = new RoundTrip();
    private final PacketWriter writer;
    private final SendQueue queue;
    private final Sender sender;
    private final Receiver receiver;
    private final StreamResets resets;
    private State state = State.COOKIE_WAIT;
    private @Nullable Init remote;
    /** The time at which the handshake or shutdown chunk of the current state is sent. */
    private long controlNs = Env.NEVER;

    private int controlAttempts;
    private long controlSentNs;
    private long shutdownGuardNs;
    private long heardNs;
    private long heartbeatNs = Env.NEVER;

    /** Creates an association. It sends its INIT with the first {@link #flush}. */
    public SctpMachine(SctpConfig config, Listener listener, Env<?> env) {
        this.config = config;
        this.listener = listener;
        RandomGenerator random = env.random();
        byte[] cookie = new byte[COOKIE_BYTES];
        random.nextBytes(cookie);
        int tag = random.nextInt() | 1;
        local = new Init(tag, config.windowBytes(), Init.STREAMS_MAX, random.nextInt(), true, Bytes.wrap(cookie));
        writer = new PacketWriter(config, listener);
        queue = new SendQueue(listener);
        sender = new Sender(config, listener, queue, writer, rtt, local.initialTsn());
        Reassembly reassembly = new Reassembly(config, listener);
        receiver = new Receiver(config, listener, reassembly);
        resets = new StreamResets(listener, queue, receiver, reassembly, writer, rtt);
        heardNs = env.nowNs();
        enter(State.COOKIE_WAIT, env.nowNs());
    }

    // ---- commands

    /** Queues a message of at least one byte. The array must not change afterwards. */
    public void send(int stream, int protocol, byte[] message, Delivery delivery, long nowNs) {
        if (message.length == 0) {
            throw new IllegalArgumentException("SCTP cannot carry an empty message");
        }
        Delivery possible = remote == null || remote.forwardTsn()
                ? delivery
                : new Delivery(delivery.ordered(), Delivery.UNLIMITED, Delivery.UNLIMITED);
        long lifetimeMs = possible.lifetimeMs();
        long expiresNs = lifetimeMs == Delivery.UNLIMITED ? Env.NEVER : nowNs + lifetimeMs * 1_000_000;
        queue.add(stream, protocol, message, possible, expiresNs);
    }

    /** Resets the outgoing direction of a stream after its queued messages. */
    public void reset(int stream) {
        queue.add(stream, 0, new byte[0], Delivery.RELIABLE, Env.NEVER);
    }

    /** Drops the messages of a stream that have not been started, except those of one payload protocol. */
    public void discard(int stream, int keptProtocol) {
        queue.discard(stream, keptProtocol);
    }

    /** Sets the number of delivered bytes that the application has not read. They reduce the receive window. */
    public void unread(long bytes) {
        receiver.unread(bytes);
    }

    /** Closes the association after all queued messages have been acknowledged. */
    public void shutdown() {
        if (state == State.ESTABLISHED) {
            state = State.SHUTDOWN_PENDING;
        }
    }

    /** Closes the association at once. The listener is not notified. */
    public void abort() {
        sendAbort(CAUSE_USER_ABORT);
        state = State.CLOSED;
    }

    // ---- queries

    /** Returns whether a reset of the stream has not been answered yet. */
    public boolean isResetting(int stream) {
        return queue.isResetting(stream);
    }

    /** Returns the number of streams that both sides support, or 0 before the handshake. */
    public int streams() {
        return remote == null ? 0 : remote.streams();
    }

    /** Returns the number of messages in the send queue, except those of one payload protocol. */
    public long unsentMessages(int exceptProtocol) {
        return queue.unsentMessages(exceptProtocol);
    }

    /** Returns the number of bytes that have been sent but not acknowledged. */
    public long unacknowledgedBytes() {
        return sender.outstandingBytes();
    }

    /** Returns whether the receive window has no room for a full packet. */
    public boolean isWindowClosed() {
        return receiver.freeBytes() < config.packetBytesMax();
    }

    /** Returns the smoothed round-trip time. */
    public long rttNs() {
        return rtt.smoothedNs();
    }

    // ---- input

    /** Handles a packet and sends what it calls for. The array may be modified. */
    public void receive(byte[] packet, long nowNs) {
        if (state == State.CLOSED) {
            return;
        }
        ByteBuffer in = ByteBuffer.wrap(packet);
        if (!writer.isIntact(in)) {
            listener.count("sctp-bad-checksum");
            return;
        }
        int tag = in.getInt(4);
        in.position(PacketWriter.HEADER_BYTES);
        try {
            boolean more = true;
            while (more && in.hasRemaining() && state != State.CLOSED) {
                int type = in.get() & 0xff;
                int flags = in.get();
                ByteBuffer value = Chunk.value(in);
                more = hasRightTag(tag, type, flags) && receiveChunk(type, flags, value, nowNs);
            }
        } catch (BufferUnderflowException truncated) {
            listener.count("sctp-truncated");
        } catch (ProtocolViolation violation) {
            violated(String.valueOf(violation.getMessage()));
        }
        if (isOpen()) {
            receiver.packetEnded(nowNs);
            resets.performDeferred();
        }
        flush(nowNs);
    }

    /** Checks the verification tag (RFC 9260 §8.5). */
    private boolean hasRightTag(int tag, int type, int flags) {
        boolean reflected = (type == Chunk.ABORT || type == Chunk.SHUTDOWN_COMPLETE) && (flags & TAG_REFLECTED) != 0;
        boolean right =
                reflected ? remote != null && tag == remote.tag() : tag == (type == Chunk.INIT ? 0 : local.tag());
        if (!right) {
            listener.count("sctp-wrong-tag");
        }
        return right;
    }

    /** Handles one chunk, and returns whether the rest of its packet is to be processed. */
    private boolean receiveChunk(int type, int flags, ByteBuffer value, long nowNs) throws ProtocolViolation {
        heardNs = nowNs;
        heartbeatNs = nowNs + config.silenceNs() / 3;
        switch (type) {
            case Chunk.INIT -> receiveInit(Init.read(value));
            case Chunk.INIT_ACK -> receiveInitAck(Init.read(value), nowNs);
            case Chunk.COOKIE_ECHO -> {
                if (remote != null && Bytes.wrap(Chunk.rest(value)).equals(local.cookie())) {
                    writer.chunk(Chunk.COOKIE_ACK, 0, 0);
                    writer.flush();
                    establish();
                }
            }
            case Chunk.ABORT -> receiveAbort(value);
            case Chunk.ERROR -> listener.count("sctp-error-chunk");
            default -> {
                // Besides COOKIE ACK, any of these chunks shows that the remote peer has accepted our cookie.
                if (state == State.COOKIE_ECHOED) {
                    establish();
                }
                return !isOpen() || receiveEstablished(type, flags, value, nowNs);
            }
        }
        return true;
    }

    private boolean receiveEstablished(int type, int flags, ByteBuffer value, long nowNs) throws ProtocolViolation {
        switch (type) {
            case Chunk.DATA -> {
                receiver.data(flags, value, resets);
                if (state == State.SHUTDOWN_SENT && nowNs < shutdownGuardNs) {
                    // The remote peer is still emptying its queue, so SHUTDOWN and its timer start again (§9.2).
                    enter(State.SHUTDOWN_SENT, nowNs);
                }
            }
            case Chunk.SACK -> sender.sack(value, nowNs);
            case Chunk.FORWARD_TSN -> receiver.forwardTsn(value);
            case Chunk.RE_CONFIG -> resets.receive(value);
            case Chunk.HEARTBEAT -> {
                if (value.remaining() <= writer.valueBytesMax()) {
                    writer.chunk(Chunk.HEARTBEAT_ACK, 0, value.remaining()).put(value);
                }
            }
            case Chunk.HEARTBEAT_ACK, Chunk.COOKIE_ACK -> {}
            case Chunk.SHUTDOWN -> {
                sender.acknowledge(value.getInt(), ByteBuffer.allocate(0), nowNs);
                state = State.SHUTDOWN_RECEIVED;
                controlNs = Env.NEVER;
            }
            case Chunk.SHUTDOWN_ACK -> {
                if (state == State.SHUTDOWN_SENT || state == State.SHUTDOWN_ACK_SENT) {
                    writer.flush();
                    writer.chunk(Chunk.SHUTDOWN_COMPLETE, 0, 0);
                    writer.flush();
                    endNormally();
                }
            }
            case Chunk.SHUTDOWN_COMPLETE -> {
                if (state == State.SHUTDOWN_ACK_SENT) {
                    endNormally();
                }
            }
            default -> {
                listener.count("sctp-unknown-chunk");
                return (type & SKIP_IF_UNKNOWN) != 0;
            }
        }
        return true;
    }

    private void receiveInit(Init init) {
        if (isOpen() && remote != null && init.tag() != remote.tag()) {
            listener.count("sctp-restart-ignored");
            return;
        }
        if (state == State.COOKIE_WAIT) {
            remote = init;
        }
        writer.tag(init.tag());
        local.write(Chunk.INIT_ACK, writer);
        writer.tag(remote == null ? init.tag() : remote.tag());
    }

    private void receiveInitAck(Init init, long nowNs) throws ProtocolViolation {
        if (state != State.COOKIE_WAIT) {
            return;
        }
        if (init.cookie().isEmpty() || init.cookie().length() > writer.valueBytesMax()) {
            throw new ProtocolViolation("the state cookie is missing or does not fit in a packet");
        }
        if (controlAttempts == 1) {
            rtt.sample(nowNs - controlSentNs);
        }
        remote = init;
        writer.tag(init.tag());
        enter(State.COOKIE_ECHOED, nowNs);
    }

    private void establish() {
        if (isOpen() || remote == null) {
            return;
        }
        state = State.ESTABLISHED;
        controlNs = Env.NEVER;
        sender.remoteWindow(remote.windowBytes());
        receiver.start(remote.initialTsn());
        resets.start(local.initialTsn(), remote.initialTsn());
        listener.established();
    }

    private void receiveAbort(ByteBuffer causes) {
        int cause = causes.remaining() >= 2 ? causes.getChar() : CAUSE_USER_ABORT;
        if (cause == CAUSE_USER_ABORT) {
            end(ABORTED_BY_USER, "the remote peer closed the connection");
        } else {
            end("sctp-abort", "the remote peer aborted the SCTP association with the error cause " + cause);
        }
    }

    private void violated(String reason) {
        sendAbort(CAUSE_PROTOCOL_VIOLATION);
        end("sctp-violation", reason);
    }

    private void sendAbort(int cause) {
        if (remote != null && state != State.CLOSED) {
            writer.flush();
            writer.chunk(Chunk.ABORT, 0, 4).putChar((char) cause).putChar((char) 4);
            writer.flush();
        }
    }

    private void endNormally() {
        end(SHUT_DOWN, "the connection was shut down");
    }

    private void end(String code, String reason) {
        if (state != State.CLOSED) {
            state = State.CLOSED;
            listener.ended(code, reason);
        }
    }

    private boolean isOpen() {
        return state != State.COOKIE_WAIT && state != State.COOKIE_ECHOED && state != State.CLOSED;
    }

    private void enter(State next, long nowNs) {
        state = next;
        controlNs = nowNs;
        controlAttempts = 0;
    }

    // ---- output

    /** Returns the time at which {@link #flush} must be called. */
    public long deadlineNs() {
        if (!isOpen()) {
            return state == State.CLOSED ? Env.NEVER : controlNs;
        }
        long transfer = Math.min(sender.deadlineNs(), Math.min(receiver.deadlineNs(), resets.deadlineNs()));
        return Math.min(transfer, Math.min(controlNs, heartbeatNs));
    }

    /** Runs the timers that are due, and sends everything that the windows permit. */
    public void flush(long nowNs) {
        if (isOpen() && nowNs >= heartbeatNs) {
            sendHeartbeat(nowNs);
        }
        if (isOpen() && queue.pendingResets() > config.streamsMax()) {
            violated("the remote peer has left more than " + config.streamsMax() + " stream resets unanswered");
        }
        if (isOpen()) {
            sender.tick(nowNs);
            receiver.acknowledge(writer, queue.hasTurns(), nowNs);
            sender.flush(nowNs);
            resets.flush(sender.cumulativeAck(), nowNs);
            if (sender.isIdle() && state == State.SHUTDOWN_PENDING) {
                shutdownGuardNs = nowNs + SHUTDOWN_GUARD_NS;
                enter(State.SHUTDOWN_SENT, nowNs);
            } else if (sender.isIdle() && state == State.SHUTDOWN_RECEIVED) {
                enter(State.SHUTDOWN_ACK_SENT, nowNs);
            }
        }
        if (state != State.CLOSED && nowNs >= controlNs) {
            sendControl(nowNs);
        }
        if (state != State.CLOSED) {
            writer.flush();
        }
    }

    private void sendHeartbeat(long nowNs) {
        if (nowNs - heardNs >= config.silenceNs()) {
            end("timeout", "the remote peer has not responded for " + config.silenceNs() / 1_000_000_000 + " s");
            return;
        }
        heartbeatNs = nowNs + HEARTBEAT_RETRY_NS;
        writer.chunk(Chunk.HEARTBEAT, 0, 12)
                .putChar((char) HEARTBEAT_INFO)
                .putChar((char) 12)
                .putLong(nowNs);
    }

    /** Sends or repeats the chunk that the current state waits for a response to. */
    private void sendControl(long nowNs) {
        if (isOpen() && controlAttempts >= SHUTDOWN_ATTEMPTS) {
            // All data has been acknowledged, so only the confirmation is missing.
            endNormally();
            return;
        }
        writer.flush();
        if (state == State.COOKIE_WAIT) {
            writer.tag(0);
            local.write(Chunk.INIT, writer);
            writer.tag(remote == null ? 0 : remote.tag());
        } else if (state == State.COOKIE_ECHOED) {
            byte[] cookie = Objects.requireNonNull(remote).cookie().backingArray();
            writer.chunk(Chunk.COOKIE_ECHO, 0, cookie.length).put(cookie);
        } else if (state == State.SHUTDOWN_SENT) {
            writer.chunk(Chunk.SHUTDOWN, 0, 4).putInt((int) receiver.cumulativeTsn());
        } else {
            writer.chunk(Chunk.SHUTDOWN_ACK, 0, 0);
        }
        long handshakeNs =
                Math.min(HANDSHAKE_TIMEOUT_MAX_NS, HANDSHAKE_TIMEOUT_FIRST_NS << Math.min(controlAttempts, 4));
        controlNs = nowNs + (isOpen() ? rtt.probeNs(controlAttempts) : handshakeNs);
        controlSentNs = nowNs;
        controlAttempts++;
    }
}
