package dev.starling.internal.libp2p.yamux;

import dev.starling.config.YamuxConfig;
import dev.starling.core.Env;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Sends all yamux frames in order of priority: ping responses and pings, resets, stream openings and window updates,
 * and finally data in round-robin order.
 *
 * <p>Control frames are derived from the current state instead of being queued, so they cannot pile up. Only resets are
 * queued, up to a limit, because their streams no longer have state.
 */
final class YamuxSender {
    /** The send credit reserved for a final GoAway. */
    private static final int RESERVE = YamuxCodec.HEADER_BYTES;
    /** The minimum size of the scratch buffer. */
    private static final int SMALL_BYTES = 256;
    /** The scratch buffer is retained between outputs only if it is larger than this. */
    private static final int RETAINED_BYTES_MIN = 4096;
    /** The number of consecutive small outputs after which a large scratch buffer is released. */
    private static final int SMALL_OUTPUTS_MAX = 8;
    /** A nearly full scratch buffer is flushed rather than filled with a fragment smaller than this. */
    private static final int FRAGMENT_BYTES_MIN = 1024;
    /** Smaller writes are copied to the scratch buffer, so that small frames share one message of the layer below. */
    private static final int IN_PLACE_BYTES_MIN = 16 << 10;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final YamuxConfig.Sending config;
    private final YamuxStreamTable streams;
    private final YamuxPings pings;
    /** The buffer in which frames are assembled. It is empty when idle, and large only while there is much to send. */
    private ByteBuffer scratch = NOTHING;

    private int consecutiveSmall;
    private final StreamQueue control = new StreamQueue();
    private final StreamQueue ready = new StreamQueue();
    private @Nullable ArrayDeque<Long> resets;
    private long room;
    /**
     * The stream bytes sent, with one for each FIN. The remote peer must have received them before a graceful close.
     */
    private long sentBytes;

    YamuxSender(YamuxConfig.Sending config, YamuxStreamTable streams, YamuxPings pings) {
        this.config = config;
        this.streams = streams;
        this.pings = pings;
    }

    void addRoom(int bytes) {
        room = Math.min(room + bytes, Long.MAX_VALUE >> 1);
    }

    /** Returns whether nothing is waiting to be sent. */
    boolean isIdle() {
        return control.isEmpty() && ready.isEmpty() && resets == null && !pings.pongDue();
    }

    /** Queues {@code stream} if it has a control frame or data to send. */
    void update(YamuxStream stream) {
        if (stream.controlDue()) {
            control.add(stream);
        }
        if (stream.sendable()) {
            ready.add(stream);
        }
    }

    /** Queues a reset. Returns false if the queue is full and cannot be flushed. */
    boolean reset(long id, Env<? super MuxOutput> env) {
        if (resetsFull()) {
            flushControl(env);
            if (resetsFull()) {
                return false;
            }
        }
        ArrayDeque<Long> queue = resets;
        if (queue == null) {
            queue = new ArrayDeque<>(4);
            resets = queue;
        }
        queue.addLast(id);
        return true;
    }

    private boolean resetsFull() {
        return (resets == null ? 0 : resets.size()) >= config.resetsMax();
    }

    long sentBytes() {
        return sentBytes;
    }

    long unconfirmedBytes() {
        return sentBytes - pings.arrivedBytes();
    }

    /**
     * Returns whether the remote peer has received all stream data. If that is not yet known, it queues a ping to find
     * out.
     */
    boolean confirmArrival(long nowNs) {
        return pings.confirmArrival(sentBytes, nowNs);
    }

    /** Releases the stream's state. */
    void remove(YamuxStream stream, Env<? super MuxOutput> env) {
        control.remove(stream);
        ready.remove(stream);
        streams.remove(stream);
        env.out(new MuxOutput.Gone(stream.id));
    }

    /** Sends as much of {@code data} as possible immediately, and buffers the rest. */
    void write(YamuxStream stream, ByteBuffer data, int headroomBytes, Env<? super MuxOutput> env) {
        stream.writable -= data.remaining();
        if (stream.buffer.isEmpty()) {
            boolean sending = ready.isEmpty() && flushControl(env);
            boolean inPlace = headroomBytes >= YamuxCodec.HEADER_BYTES;
            while (sending && data.hasRemaining()) {
                sending = (inPlace && putInPlace(stream, data, env))
                        || putData(stream, data, config.frameBytesMax(), env);
            }
        }
        stream.buffer.add(data);
        streams.checkStalled(stream, env.nowNs());
        update(stream);
        grantWriteCredit(stream, env);
    }

    /** Sends everything that may be sent, as one output if it fits. */
    void flush(Env<? super MuxOutput> env) {
        if (flushControl(env)) {
            flushData(env);
        }
        emit(env);
    }

    /** Flushes the ping responses if their queue is full, so that they do not wait for the end of a large input. */
    void flushPongsIfFull(Env<? super MuxOutput> env) {
        if (pings.pongsFull()) {
            flushControl(env);
        }
    }

    long room() {
        return room;
    }

    /** Sends the final GoAway. The reserve guarantees credit for it if there has ever been any. */
    void sendGoAway(MuxCode code, Env<? super MuxOutput> env) {
        if (scratch.remaining() < YamuxCodec.HEADER_BYTES) {
            emit(env);
            ensureCapacity(YamuxCodec.HEADER_BYTES);
        }
        if (room >= YamuxCodec.HEADER_BYTES) {
            put(YamuxCodec.GO_AWAY, 0, 0, code.ordinal());
        }
        emit(env);
    }

    /** Drops all queued frames after the connection has ended. */
    void clear() {
        control.clear();
        ready.clear();
        resets = null;
    }

    /** Sends all control frames. Returns false if the send credit is exhausted. */
    private boolean flushControl(Env<? super MuxOutput> env) {
        while (pings.pongDue() && fits(env)) {
            put(YamuxCodec.PING, YamuxCodec.ACK, 0, pings.takePong());
        }
        while (pings.pingDue() && fits(env)) {
            put(YamuxCodec.PING, YamuxCodec.SYN, 0, pings.takePing(sentBytes, env));
        }
        putResets(env);
        while (!control.isEmpty() && fits(env)) {
            putControl(control.removeFirst(), env);
        }
        // Most inputs send nothing, and must not allocate a scratch buffer.
        return scratch.position() == 0 ? hasRoomForHeader() : fits(env);
    }

    private void putResets(Env<? super MuxOutput> env) {
        ArrayDeque<Long> queue = resets;
        while (queue != null && fits(env)) {
            put(YamuxCodec.WINDOW_UPDATE, YamuxCodec.RST, queue.removeFirst(), 0);
            if (queue.isEmpty()) {
                queue = null;
                resets = null;
            }
        }
    }

    private void putControl(YamuxStream stream, Env<? super MuxOutput> env) {
        if (!stream.controlDue()) {
            return;
        }
        int opening = stream.outbound ? YamuxCodec.SYN : YamuxCodec.ACK;
        int flags = stream.openingDue ? opening : 0;
        int increment = stream.grantDue() ? streams.grant(stream, env.nowNs(), pings.rttNs()) : 0;
        stream.openingDue = false;
        put(YamuxCodec.WINDOW_UPDATE, flags, stream.id, increment);
    }

    private void flushData(Env<? super MuxOutput> env) {
        while (!ready.isEmpty()) {
            YamuxStream stream = ready.removeFirst();
            if (!stream.sendable()) {
                continue;
            }
            int maxBytes = ready.isEmpty() ? config.frameBytesMax() : config.quantumBytes();
            boolean sent = stream.buffer.isEmpty() ? putFin(stream, env) : putData(stream, null, maxBytes, env);
            if (!sent) {
                ready.addFirst(stream);
                return;
            }
            if (!stream.removed) {
                streams.checkStalled(stream, env.nowNs());
                grantWriteCredit(stream, env);
                update(stream);
            }
        }
    }

    /**
     * Sends a FIN in a separate frame. go-yamux handles flags before it reads the body, and could lose the last data
     * otherwise.
     */
    private boolean putFin(YamuxStream stream, Env<? super MuxOutput> env) {
        if (!fits(env)) {
            return false;
        }
        put(YamuxCodec.WINDOW_UPDATE, YamuxCodec.FIN, stream.id, 0);
        stream.finSent = true;
        sentBytes++;
        streams.onHalfClosed(stream);
        streams.onProgress(stream, env.nowNs());
        if (stream.done()) {
            remove(stream, env);
        }
        return true;
    }

    /**
     * Sends one Data frame of at most {@code maxBytes} from {@code direct}, or from the stream's buffer if that is
     * null. Returns false if nothing can be sent.
     */
    private boolean putData(YamuxStream stream, @Nullable ByteBuffer direct, int maxBytes, Env<? super MuxOutput> env) {
        int wanted = (int) Math.min(
                Math.min(maxBytes, stream.credit()), direct == null ? stream.buffer.size() : direct.remaining());
        ensureCapacity(YamuxCodec.HEADER_BYTES + wanted);
        if (scratch.remaining() < YamuxCodec.HEADER_BYTES + Math.min(wanted, FRAGMENT_BYTES_MIN)) {
            emit(env);
            ensureCapacity(YamuxCodec.HEADER_BYTES + wanted);
        }
        long space = Math.min(scratch.remaining(), room - RESERVE) - YamuxCodec.HEADER_BYTES;
        int bytes = (int) Math.min(wanted, space);
        if (bytes <= 0) {
            return false;
        }
        put(YamuxCodec.DATA, 0, stream.id, bytes);
        if (direct == null) {
            stream.buffer.moveTo(scratch, bytes);
        } else {
            scratch.put(scratch.position(), direct, direct.position(), bytes);
            scratch.position(scratch.position() + bytes);
            direct.position(direct.position() + bytes);
        }
        room -= bytes;
        sent(stream, bytes);
        return true;
    }

    private void sent(YamuxStream stream, int bytes) {
        stream.useCredit(bytes);
        sentBytes += bytes;
    }

    /**
     * Sends one large Data frame without copying, by writing its header over the bytes before the body. Returns false
     * if the frame would be too small to justify a separate output.
     */
    private boolean putInPlace(YamuxStream stream, ByteBuffer data, Env<? super MuxOutput> env) {
        long maxBytes = Math.min(config.frameBytesMax(), room - RESERVE) - YamuxCodec.HEADER_BYTES;
        int bytes = (int) Math.min(Math.min(maxBytes, stream.credit()), data.remaining());
        if (bytes < IN_PLACE_BYTES_MIN) {
            return false;
        }
        emit(env);
        int from = data.position();
        int limit = data.limit();
        data.position(from - YamuxCodec.HEADER_BYTES);
        YamuxCodec.put(data, YamuxCodec.DATA, 0, stream.id, bytes);
        data.position(from - YamuxCodec.HEADER_BYTES).limit(from + bytes);
        env.out(new MuxOutput.Down(data));
        data.limit(limit).position(from + bytes);
        room -= YamuxCodec.HEADER_BYTES + bytes;
        sent(stream, bytes);
        return true;
    }

    private void grantWriteCredit(YamuxStream stream, Env<? super MuxOutput> env) {
        int owed = stream.owedWritable();
        if (owed > 0 && !stream.finishing && (stream.buffer.isEmpty() || owed >= stream.bufferBytes / 2)) {
            stream.writable += owed;
            env.out(new MuxOutput.Writable(stream.id, owed));
        }
    }

    /** Returns whether one more header can be written. */
    private boolean fits(Env<? super MuxOutput> env) {
        ensureCapacity(YamuxCodec.HEADER_BYTES);
        if (scratch.remaining() < YamuxCodec.HEADER_BYTES) {
            emit(env);
            ensureCapacity(YamuxCodec.HEADER_BYTES);
        }
        return hasRoomForHeader();
    }

    private boolean hasRoomForHeader() {
        return room - RESERVE >= YamuxCodec.HEADER_BYTES;
    }

    /**
     * Grows the scratch buffer only as far as needed, so that a connection that goes idle after one message holds
     * little memory.
     */
    private void ensureCapacity(int bytes) {
        int needed = scratch.position() + bytes;
        if (needed > scratch.capacity() && scratch.capacity() < config.frameBytesMax()) {
            int doubled = Math.max(SMALL_BYTES, 2 * scratch.capacity());
            int wider = Math.min(config.frameBytesMax(), Math.max(needed, doubled));
            ByteBuffer grown = ByteBuffer.allocate(wider);
            scratch = scratch.position() == 0 ? grown : grown.put(scratch.flip());
        }
    }

    private void put(int type, int flags, long stream, long length) {
        YamuxCodec.put(scratch, type, flags, stream, length);
        room -= YamuxCodec.HEADER_BYTES;
    }

    private void emit(Env<? super MuxOutput> env) {
        if (scratch.position() > 0) {
            scratch.flip();
            consecutiveSmall = scratch.remaining() <= SMALL_BYTES ? consecutiveSmall + 1 : 0;
            env.out(new MuxOutput.Down(scratch));
            // An idle connection releases its scratch buffer.
            boolean retain = scratch.capacity() > RETAINED_BYTES_MIN && consecutiveSmall < SMALL_OUTPUTS_MAX;
            scratch = retain ? scratch.clear() : NOTHING;
        } else if (scratch.capacity() <= RETAINED_BYTES_MIN) {
            scratch = NOTHING;
        }
    }
}
