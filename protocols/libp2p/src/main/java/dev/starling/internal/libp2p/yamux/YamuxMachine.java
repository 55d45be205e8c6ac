package dev.starling.internal.libp2p.yamux;

import dev.starling.config.YamuxConfig;
import dev.starling.core.Env;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The yamux multiplexer ({@code /yamux/1.0.0}), which carries many streams over one connection, each with its own flow
 * control. See {@code docs/protocol/yamux.md}.
 *
 * <p>The layers below must let {@link MuxInput.Room} grow to at least 32 bytes when no data is in flight, or nothing is
 * ever sent. This covers a header, a byte of data and the 12 bytes reserved for a final GoAway.
 */
public final class YamuxMachine implements Multiplexer {
    /** A memory budget for growing receive windows beyond their initial size. */
    public interface Growth {
        /** A budget that grants every request. */
        Growth UNLIMITED = new Growth() {
            @Override
            public boolean take(long stream, int bytes) {
                return true;
            }

            @Override
            public void giveBack(long stream) {}
        };

        /**
         * Reserves memory before a window doubles.
         *
         * @param bytes the increase of the window
         * @return false if the memory is not available, in which case the window does not grow
         */
        boolean take(long stream, int bytes);

        /** Releases the memory of a stream that has ended. */
        void giveBack(long stream);

        /** Releases the memory by which a window has shrunk. The default keeps it until the stream ends. */
        default void shrink(long stream, int bytes) {}

        /** Returns whether windows should give up the memory that they do not need. */
        default boolean isScarce() {
            return false;
        }
    }

    private static final long SHUTDOWN_GRACE_NS = 250_000_000L;

    private final YamuxConfig config;
    private final YamuxCounters counters = new YamuxCounters();
    private final YamuxStreamTable streams;
    private final YamuxPings pings;
    private final YamuxSender sender;
    private final YamuxReceiver receiver;
    /** The tokens of the streams that wait to be opened, oldest first, or null while no stream waits. */
    private @Nullable ArrayDeque<Long> waiting;

    private boolean goingAway;
    /**
     * The time at which a graceful shutdown stops waiting for the remote peer to close its half of the abandoned
     * streams.
     */
    private long graceEndNs = Env.NEVER;

    private boolean graceExpired;
    private long resetCode;
    private boolean closed;

    /**
     * Creates a multiplexer that has not begun yet.
     *
     * @param dialer whether this side dialed the connection, in which case its streams have odd ids
     */
    public YamuxMachine(boolean dialer, YamuxConfig config) {
        this(dialer, config, Growth.UNLIMITED);
    }

    /**
     * Creates a multiplexer whose windows grow only within a memory budget.
     *
     * @param growth the driver's budget; all reservations are released by the time the connection ends
     */
    public YamuxMachine(boolean dialer, YamuxConfig config, Growth growth) {
        this.config = config;
        streams = new YamuxStreamTable(dialer, config, growth);
        pings = new YamuxPings(config.pings(), dialer);
        sender = new YamuxSender(config.sending(), streams, pings);
        receiver = new YamuxReceiver(config, streams, pings, sender, counters);
    }

    /** Returns whether the remote peer has sent a GoAway without an error. */
    public boolean goneAway() {
        return receiver.remoteCode() == MuxCode.NORMAL;
    }

    /** Returns the number of rejections for the given reason. */
    public long rejected(YamuxRejection rejection) {
        return counters.of(rejection);
    }

    /** Returns the number of streams that have local state. */
    public int streams() {
        return streams.size();
    }

    /** Returns how many of the {@link #streams} were opened by the remote peer. */
    public int inboundStreams() {
        return streams.inbound();
    }

    /** Returns the sum of all receive windows in bytes, which is the most that the application may have to buffer. */
    public long windowBytes() {
        return streams.windowBytes();
    }

    @Override
    public long undeliveredBytes() {
        return streams.undeliveredBytes();
    }

    @Override
    public long unarrivedBytes() {
        return closed ? 0 : streams.waitingBytes() + sender.unconfirmedBytes();
    }

    @Override
    public long takenBytes() {
        return sender.sentBytes();
    }

    @Override
    public long waitingBytes() {
        return streams.waitingBytes();
    }

    @Override
    public long resetCode() {
        return resetCode == 0 ? receiver.resetCode() : resetCode;
    }

    /** Returns the smoothed RTT in nanoseconds, or −1 while it is unknown. */
    public long rttNs() {
        return pings.rttNs();
    }

    /** {@inheritDoc} This method throws only if the application violates the rules of {@link MuxInput}. */
    @Override
    public void handle(MuxInput input, Env<? super MuxOutput> env) {
        if (closed) {
            handleAfterClose(input, env);
            return;
        }
        switch (input) {
            case MuxInput.Begin unused -> pings.begin(env.nowNs());
            case MuxInput.FromBelow below -> fromBelow(below.data(), env);
            case MuxInput.EndBelow unused -> endBelow(env);
            case MuxInput.Room room -> room(room.bytes(), env);
            case MuxInput.Open open -> open(open.token(), env);
            case MuxInput.Write write -> write(write, env);
            case MuxInput.Finish finish -> finish(streams.get(finish.stream()), env);
            case MuxInput.Reset reset -> reset(streams.get(reset.stream()), env);
            case MuxInput.StopReading stop -> stopReading(streams.get(stop.stream()), env);
            case MuxInput.Consumed consumed -> consumed(consumed.stream(), consumed.bytes(), env);
            case MuxInput.Ping ping -> ping(ping.token(), env);
            case MuxInput.GoAway away -> goAway(away.code(), env);
            case MuxInput.Poll() -> {}
            case MuxInput.Tick unused -> tick(env);
        }
        if (closed) {
            return;
        }
        openWaiting(env);
        sender.flush(env);
        if (goingAway && streams.allAbandoned() && sender.isIdle()) {
            shutDownGracefully(env);
        }
    }

    /**
     * Sends the final GoAway once all written data has arrived. It must not be sent earlier, because go-libp2p,
     * rust-libp2p and js-libp2p end all streams on GoAway(0), even those with data in flight or unread. Also, closing a
     * socket while the remote peer still sends discards the socket's unsent data. A peer that has received a stream's
     * FIN retains its unread data, and gets a short grace period to close its half.
     */
    private void shutDownGracefully(Env<? super MuxOutput> env) {
        if (receiver.remoteCode() == null && !sender.confirmArrival(env.nowNs())) {
            sender.flush(env);
            return;
        }
        if (streams.size() > 0 && !graceExpired) {
            graceEndNs = Math.min(graceEndNs, env.nowNs() + SHUTDOWN_GRACE_NS);
            return;
        }
        sender.sendGoAway(MuxCode.NORMAL, env);
        close(MuxEnd.NORMAL, "the connection was closed gracefully after its last stream", env);
    }

    /** Returns the number of bytes that may still be passed down before more {@link MuxInput.Room} is granted. */
    public long roomBytes() {
        return sender.room();
    }

    @Override
    public long deadlineNs() {
        return closed ? Env.NEVER : Math.min(graceEndNs, Math.min(pings.deadlineNs(), streams.nextTimeoutNs()));
    }

    /** Handles input after the connection has closed. Buffers are still consumed, and requests still get a refusal. */
    private static void handleAfterClose(MuxInput input, Env<? super MuxOutput> env) {
        switch (input) {
            case MuxInput.FromBelow below -> drop(below.data());
            case MuxInput.Write write -> drop(write.data());
            case MuxInput.Open open -> env.out(new MuxOutput.Refused(open.token(), MuxOutput.Refusal.CLOSED));
            case MuxInput.Ping ping -> env.out(new MuxOutput.Refused(ping.token(), MuxOutput.Refusal.CLOSED));
            case MuxInput.Begin unused -> {}
            case MuxInput.EndBelow unused -> {}
            case MuxInput.Room unused -> {}
            case MuxInput.Poll() -> {}
            case MuxInput.Tick unused -> {}
            case MuxInput.GoAway unused -> {}
            case MuxInput.Finish unused -> {}
            case MuxInput.Reset unused -> {}
            case MuxInput.StopReading unused -> {}
            case MuxInput.Consumed unused -> {}
        }
    }

    private static void drop(ByteBuffer data) {
        data.position(data.limit());
    }

    private void fromBelow(ByteBuffer data, Env<? super MuxOutput> env) {
        YamuxRejection refused = receiver.feed(data, env);
        if (refused != null) {
            drop(data);
            counters.count(refused);
            sender.sendGoAway(MuxCode.PROTOCOL_ERROR, env);
            close(MuxEnd.PROTOCOL_ERROR, refused + " in " + receiver.lastFrame(), env);
            return;
        }
        MuxCode code = receiver.remoteCode();
        if (code != null && code != MuxCode.NORMAL) {
            close(MuxEnd.REMOTE_ERROR, "the remote peer closed the connection with " + receiver.remoteReason(), env);
        } else if (code != null) {
            refuseWaiting(MuxOutput.Refusal.GONE_AWAY, env);
        }
    }

    private void endBelow(Env<? super MuxOutput> env) {
        boolean announced = goingAway || receiver.remoteCode() != null;
        MuxEnd end = announced && streams.size() == 0 ? MuxEnd.NORMAL : MuxEnd.ENDED_BELOW;
        close(end, "the connection ended with " + streams.size() + " streams open", env);
    }

    private void room(int bytes, Env<? super MuxOutput> env) {
        if (bytes < 0) {
            throw new IllegalArgumentException("the send credit must not be negative: " + bytes);
        }
        sender.addRoom(bytes);
        pings.onSendCredit(env.nowNs());
    }

    private void open(long token, Env<? super MuxOutput> env) {
        if (goingAway || receiver.remoteCode() != null) {
            env.out(new MuxOutput.Refused(token, MuxOutput.Refusal.GONE_AWAY));
        } else if (waiting != null && waiting.size() >= config.streams().waitingMax()) {
            openWaiting(env);
            env.out(new MuxOutput.Refused(token, MuxOutput.Refusal.TOO_MANY_WAITING));
        } else {
            ArrayDeque<Long> tokens = waiting;
            if (tokens == null) {
                tokens = new ArrayDeque<>(1);
                waiting = tokens;
            }
            tokens.addLast(token);
        }
    }

    private void openWaiting(Env<? super MuxOutput> env) {
        while (waiting != null && streams.mayOpen()) {
            if (!streams.hasIdsLeft()) {
                refuseWaiting(MuxOutput.Refusal.NUMBERS_EXHAUSTED, env);
                return;
            }
            YamuxStream stream = streams.open(env.nowNs());
            sender.update(stream);
            env.out(new MuxOutput.Opened(takeWaiting(waiting), stream.id));
            env.out(new MuxOutput.Writable(stream.id, stream.writable));
        }
    }

    private long takeWaiting(ArrayDeque<Long> tokens) {
        long token = tokens.removeFirst();
        if (tokens.isEmpty()) {
            waiting = null;
        }
        return token;
    }

    private void refuseWaiting(MuxOutput.Refusal reason, Env<? super MuxOutput> env) {
        while (waiting != null) {
            env.out(new MuxOutput.Refused(takeWaiting(waiting), reason));
        }
    }

    private void write(MuxInput.Write write, Env<? super MuxOutput> env) {
        long id = write.stream();
        ByteBuffer data = write.data();
        YamuxStream stream = streams.get(id);
        if (stream == null) {
            drop(data);
            return;
        }
        if (stream.finishing || data.remaining() > stream.writable) {
            throw new IllegalArgumentException(
                    stream.finishing
                            ? "cannot write after closing stream " + id
                            : data.remaining() + " bytes were written, but the credit is " + stream.writable
                                    + " on stream " + id);
        }
        sender.write(stream, data, write.headroomBytes(), env);
    }

    private void finish(@Nullable YamuxStream stream, Env<? super MuxOutput> env) {
        if (stream != null && !stream.finishing) {
            stream.finishing = true;
            sender.update(stream);
            lingerIfAbandoned(stream, env);
        }
    }

    private void reset(@Nullable YamuxStream stream, Env<? super MuxOutput> env) {
        if (stream == null) {
            return;
        }
        // An outbound stream whose SYN has not been sent needs no RST.
        boolean synNotSent = stream.outbound && stream.openingDue;
        if (!synNotSent && !sender.reset(stream.id, env)) {
            counters.count(YamuxRejection.CONTROL_FLOOD);
            sender.sendGoAway(MuxCode.PROTOCOL_ERROR, env);
            close(
                    MuxEnd.PROTOCOL_ERROR,
                    "too many stream resets are queued, because the remote peer is not reading",
                    env);
            return;
        }
        sender.remove(stream, env);
    }

    private void stopReading(@Nullable YamuxStream stream, Env<? super MuxOutput> env) {
        if (stream == null || stream.discarding) {
            return;
        }
        stream.discarding = true;
        streams.onHalfClosed(stream);
        stream.window.consume(stream.window.unread());
        if (stream.done()) {
            sender.remove(stream, env);
        } else {
            sender.update(stream);
            lingerIfAbandoned(stream, env);
        }
    }

    private void lingerIfAbandoned(YamuxStream stream, Env<? super MuxOutput> env) {
        if (stream.finishing && stream.discarding) {
            streams.linger(stream, env.nowNs());
        }
    }

    private void consumed(long id, int bytes, Env<? super MuxOutput> env) {
        YamuxStream stream = streams.get(id);
        if (stream == null || stream.discarding) {
            return;
        }
        if (bytes < 0 || bytes > stream.window.unread()) {
            throw new IllegalArgumentException(
                    bytes + " bytes were consumed, but " + stream.window.unread() + " are unread on stream " + id);
        }
        stream.window.consume(bytes);
        if (stream.done()) {
            sender.remove(stream, env);
        } else {
            sender.update(stream);
        }
    }

    private void ping(long token, Env<? super MuxOutput> env) {
        if (!pings.requestPing(token, env.nowNs())) {
            env.out(new MuxOutput.Refused(token, MuxOutput.Refusal.TOO_MANY_PINGS));
        }
    }

    private void goAway(MuxCode code, Env<? super MuxOutput> env) {
        refuseWaiting(MuxOutput.Refusal.GONE_AWAY, env);
        if (code != MuxCode.NORMAL) {
            sender.sendGoAway(code, env);
            close(MuxEnd.CLOSED_HERE, "the connection was closed locally with " + code, env);
        } else if (!goingAway) {
            goingAway = true;
            receiver.refuseStreams();
        }
    }

    private void tick(Env<? super MuxOutput> env) {
        if (env.nowNs() >= pings.deadNs()) {
            sender.sendGoAway(MuxCode.INTERNAL_ERROR, env);
            close(MuxEnd.TIMEOUT, "the remote peer did not respond to a keep-alive ping", env);
            return;
        }
        if (env.nowNs() >= graceEndNs) {
            graceExpired = true;
            graceEndNs = Env.NEVER;
        }
        pings.tick(env.nowNs());
        YamuxStream late = streams.overdue(env.nowNs());
        while (late != null && !closed) {
            if (!late.buffer.isEmpty()) {
                streams.countUndelivered(late);
                resetCode = NOT_TAKEN;
                env.out(new MuxOutput.WasReset(late.id));
                resetCode = 0;
            }
            reset(late, env);
            late = streams.overdue(env.nowNs());
        }
    }

    private void close(MuxEnd end, String reason, Env<? super MuxOutput> env) {
        refuseWaiting(MuxOutput.Refusal.CLOSED, env);
        closed = true;
        sender.clear();
        streams.clear();
        env.out(new MuxOutput.Closed(end, reason));
    }
}
