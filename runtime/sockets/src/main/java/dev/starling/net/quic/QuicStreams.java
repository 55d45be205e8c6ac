package dev.starling.net.quic;

import dev.starling.core.Env;
import dev.starling.mux.Multiplexer;
import dev.starling.mux.MuxCode;
import dev.starling.mux.MuxEnd;
import dev.starling.mux.MuxInput;
import dev.starling.mux.MuxOutput;
import dev.starling.mux.YamuxConfig;
import dev.starling.mux.YamuxMachine;
import dev.starling.peer.flow.ReceiveWindow;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.util.concurrent.Future;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the streams of a QUIC connection to the {@link Multiplexer} interface. Writes go directly to the streams.
 * Their events are emitted on the next {@link MuxInput.FromBelow}, whose bytes are only a signal to poll.
 */
final class QuicStreams implements Multiplexer {
    final QuicLink link;
    /** The code of the reset that was emitted last. */
    long resetCode;

    private final QuicChannel channel;
    private final YamuxConfig.Streams limits;
    private final LongFunction<ReceiveWindow> windows;
    private final Map<Long, QuicStream> all = new LinkedHashMap<>();
    private final SequencedSet<QuicStream> withEvents = new LinkedHashSet<>();
    /** The inbound streams that have not been announced yet. */
    private final List<QuicStream> unannounced = new ArrayList<>();

    private final ArrayDeque<Long> tokens = new ArrayDeque<>();
    /** The streams that are neither written nor read any more, with the times at which they are reset. */
    private final SequencedMap<Long, Long> lingering = new LinkedHashMap<>();

    private final EarlyFinNotices earlyNotices;
    final SendScheduler scheduler;
    private final StalledReaders stalls;
    private final GracefulClose gracefulClose;
    private int outboundStreams;
    private int abandoned;
    private boolean used;
    private boolean goingAway;
    private @Nullable RemoteClose remoteClose;
    private boolean closed;

    QuicStreams(QuicLink link, QuicChannel channel, YamuxConfig config, YamuxMachine.Growth growth) {
        this.link = link;
        this.channel = channel;
        limits = config.streams();
        windows = stream -> new ReceiveWindow(stream, config.windows(), growth);
        scheduler = new SendScheduler(link, channel);
        stalls = new StalledReaders(link, all.values());
        gracefulClose = new GracefulClose(channel, link, scheduler);
        earlyNotices =
                new EarlyFinNotices(link.theirFirstStream(), link.options().inboundStreams());
    }

    // ---- calls from the streams

    void markEvents(QuicStream stream) {
        withEvents.add(stream);
        link.scheduleNotification();
    }

    /** Opens a stream's window for bytes that were read or discarded. Other implementations have only QUIC's own flow control. */
    void consumed(QuicStream stream, int bytes) {
        if (scheduler.notices.isRemoteStarling()
                && stream.in.window.consume(bytes, link.loop().nowNs(), scheduler.quiescence::rttNs)) {
            scheduler.limits.announce(stream.number, stream.in.window.limit());
            link.scheduleNotification();
        }
    }

    void gone(QuicStream stream, boolean clean) {
        abandoned += clean ? 0 : 1;
        if (all.remove(stream.number) != null && stream.isOurs()) {
            outboundStreams--;
        }
        stream.in.window.release();
        if (stream.in.hasEnded()) {
            scheduler.limits.forget(stream.number);
        } else if (scheduler.notices.isRemoteStarling()) {
            scheduler.limits.announce(stream.number, StreamLimits.RESET);
        }
        lingering.remove(stream.number);
        scheduler.remove(stream.out);
        link.scheduleNotification();
    }

    // ---- calls from the connection

    /** Registers a stream that the remote peer has opened. */
    void accepted(QuicStreamChannel stream) {
        QuicStream made = prepare(stream);
        earlyNotices.opened(made.number).ifPresent(made::endsAt);
        unannounced.add(made);
        link.scheduleNotification();
    }

    /** Handles a notice from the remote peer. */
    void notice(long id, long value) {
        QuicStream stream = all.get(id);
        if (id < 0) {
            scheduler.limits.received(id, value, all);
            link.scheduleNotification();
        } else if (stream == null) {
            earlyNotices.endsAt(id, value);
        } else {
            stream.endsAt(value);
        }
    }

    private QuicStream prepare(QuicStreamChannel stream) {
        QuicStream made = new QuicStream(this, scheduler, stream, windows.apply(stream.streamId()));
        stream.config()
                .setAllowHalfClosure(true)
                .setAutoRead(false)
                .setRecvByteBufAllocator(() -> new ReadDeferringAllocator(
                        (RecvByteBufAllocator.ExtendedHandle) QuicSocket.READ_BUFFERS.newHandle(),
                        made.out::beforeRead));
        stream.pipeline().addLast(made);
        all.put(made.number, made);
        return made;
    }

    /** Sends the data that was written since the last call. */
    void flush(long nowNs) {
        sendLimits(nowNs);
        scheduler.flush(nowNs);
    }

    private void sendLimits(long nowNs) {
        if (used && !closed && scheduler.notices.isRemoteStarling()) {
            scheduler.limits.adaptTo(all.size());
            scheduler.notices.sendLimits(scheduler.limits, nowNs);
        }
    }

    /** Retries the blocked streams, because a packet has arrived that may contain an acknowledgement. */
    void push(long nowNs) {
        if (goingAway) {
            link.scheduleNotification();
        }
        scheduler.push(nowNs);
    }

    /** Tests whether any stream waits for send capacity. */
    boolean isFull() {
        return scheduler.isFull();
    }

    void closedByRemote(RemoteClose how) {
        remoteClose = how;
        readAll();
        link.scheduleNotification();
    }

    /** Takes all received data from quiche, because the connection is ending. */
    void readAll() {
        all.values().forEach(stream -> stream.read(Long.MAX_VALUE));
    }

    void dropData() {
        all.values().forEach(QuicStream::release);
        scheduler.unconfirmedFins.clear();
    }

    void release() {
        dropData();
        scheduler.release();
    }

    // ---- Multiplexer

    @Override
    public void handle(MuxInput input, Env<? super MuxOutput> env) {
        if (closed) {
            refuse(input, env);
            return;
        }
        switch (input) {
            case MuxInput.Begin() -> {}
            case MuxInput.Room unused -> {}
            case MuxInput.FromBelow(ByteBuffer data) -> {
                data.position(data.limit());
                emitEvents(env);
            }
            case MuxInput.EndBelow() -> close(MuxEnd.ENDED_BELOW, "the connection has ended", env);
            case MuxInput.Open(long token) -> open(token, env);
            case MuxInput.Write write -> {
                use(write.stream(), one -> one.out.write(write.data()));
                write.data().position(write.data().limit());
            }
            case MuxInput.Finish(long stream) -> use(stream, one -> one.out.finish());
            case MuxInput.StopReading(long stream) -> use(stream, QuicStream::stopReading);
            case MuxInput.Reset(long stream) -> {
                use(stream, QuicStream::reset);
                env.out(new MuxOutput.Gone(stream));
            }
            case MuxInput.Consumed(long stream, int bytes) -> use(stream, one -> one.consumed(bytes));
            case MuxInput.Ping(long token) -> env.out(new MuxOutput.Pong(token, scheduler.quiescence.rttNs()));
            case MuxInput.GoAway(MuxCode code) -> goAway(code, env);
            case MuxInput.Tick() -> tick(env);
        }
        closeIfDone(env);
    }

    /** Refuses or discards an input after the connection has closed. */
    private static void refuse(MuxInput input, Env<? super MuxOutput> env) {
        if (input instanceof MuxInput.Open(long token)) {
            env.out(new MuxOutput.Refused(token, MuxOutput.Refusal.CLOSED));
        } else if (input instanceof MuxInput.Ping(long token)) {
            env.out(new MuxOutput.Refused(token, MuxOutput.Refusal.CLOSED));
        } else if (input instanceof MuxInput.Write write) {
            write.data().position(write.data().limit());
        } else if (input instanceof MuxInput.FromBelow(ByteBuffer data)) {
            data.position(data.limit());
        }
    }

    private void use(long stream, Consumer<QuicStream> what) {
        QuicStream one = all.get(stream);
        if (one != null) {
            what.accept(one);
        }
    }

    private void emitEvents(Env<? super MuxOutput> env) {
        for (QuicStream stream : unannounced) {
            env.out(new MuxOutput.Accepted(stream.number));
            env.out(new MuxOutput.Writable(stream.number, link.options().unsentBytes()));
        }
        unannounced.clear();
        while (!withEvents.isEmpty() && !closed) {
            QuicStream next = withEvents.removeFirst();
            next.emitEvents(env);
            gracefulClose.update(next, env.nowNs());
            stalls.watch(next, env.nowNs());
            if (next.isAbandoned()) {
                lingering.putIfAbsent(next.number, env.nowNs() + limits.lingerNs());
            }
        }
        openWaiting(env);
        RemoteClose how = remoteClose;
        if (how != null) {
            close(how.byApplication() && how.code() == 0 ? MuxEnd.NORMAL : MuxEnd.REMOTE_ERROR, how.text(), env);
        }
    }

    private void open(long token, Env<? super MuxOutput> env) {
        if (goingAway) {
            env.out(new MuxOutput.Refused(token, MuxOutput.Refusal.GONE_AWAY));
        } else if (tokens.size() >= limits.waitingMax()) {
            env.out(new MuxOutput.Refused(token, MuxOutput.Refusal.TOO_MANY_WAITING));
        } else {
            tokens.add(token);
            beginUse(env.nowNs());
            openWaiting(env);
        }
    }

    /** The host opens a stream, for identify, on every connection that it keeps. */
    private void beginUse(long nowNs) {
        if (!used) {
            used = true;
            link.confirm();
            link.ownResetToken().ifPresent(token -> scheduler.notices.addResetToken(token, nowNs));
            sendLimits(nowNs);
        }
    }

    private void openWaiting(Env<? super MuxOutput> env) {
        while (!tokens.isEmpty()
                && outboundStreams < limits.outboundMax()
                && channel.isActive()
                && channel.peerAllowedStreams(QuicStreamType.BIDIRECTIONAL) > 0) {
            Future<QuicStreamChannel> made = channel.createStream(QuicStreamType.BIDIRECTIONAL, null);
            QuicStreamChannel stream = made.getNow();
            if (stream == null) {
                // The connection has closed, and its event follows.
                return;
            }
            QuicStream one = prepare(stream);
            outboundStreams++;
            env.out(new MuxOutput.Opened(tokens.remove(), one.number));
            env.out(new MuxOutput.Writable(one.number, link.options().unsentBytes()));
        }
    }

    private void goAway(MuxCode code, Env<? super MuxOutput> env) {
        goingAway = true;
        tokens.forEach(token -> env.out(new MuxOutput.Refused(token, MuxOutput.Refusal.GONE_AWAY)));
        tokens.clear();
        if (code == MuxCode.NORMAL) {
            link.confirm();
        } else {
            close(MuxEnd.CLOSED_HERE, "closed by this side", env);
        }
    }

    private void tick(Env<? super MuxOutput> env) {
        scheduler.tick(env.nowNs());
        stalls.tick(env.nowNs());
        while (!lingering.isEmpty() && lingering.firstEntry().getValue() <= env.nowNs()) {
            long stream = lingering.pollFirstEntry().getKey();
            use(stream, QuicStream::reset);
            env.out(new MuxOutput.Gone(stream));
        }
    }

    private void closeIfDone(Env<? super MuxOutput> env) {
        if (abandoned > 2 * link.options().abandonedMax() && !closed) {
            // The remote peer keeps one stream open and continues to abandon others.
            close(
                    MuxEnd.CLOSED_HERE,
                    "more than " + 2 * link.options().abandonedMax() + " of its streams were given up",
                    env);
        } else if (abandoned > link.options().abandonedMax() && !goingAway) {
            goingAway = true;
            env.out(new MuxOutput.GoneAway());
        }
        if (goingAway
                && !closed
                && gracefulClose.isDue(all.values().stream().allMatch(QuicStream::isAbandoned), env.nowNs())) {
            close(MuxEnd.NORMAL, "no stream is left after going away", env);
        }
    }

    private void close(MuxEnd end, String reason, Env<? super MuxOutput> env) {
        closed = true;
        tokens.forEach(token -> env.out(new MuxOutput.Refused(token, MuxOutput.Refusal.CLOSED)));
        tokens.clear();
        env.out(new MuxOutput.Closed(end, reason));
    }

    @Override
    public long deadlineNs() {
        if (closed) {
            return Env.NEVER;
        }
        long linger = lingering.isEmpty() ? Env.NEVER : lingering.firstEntry().getValue();
        return Math.min(
                Math.min(scheduler.deadlineNs(), linger), Math.min(gracefulClose.deadlineNs(), stalls.deadlineNs()));
    }

    // ---- delivery state

    @Override
    public boolean goneAway() {
        return remoteClose != null;
    }

    @Override
    public long resetCode() {
        return resetCode;
    }

    @Override
    public long undeliveredBytes() {
        return scheduler.undeliveredBytes;
    }

    @Override
    public long unarrivedBytes() {
        return closed ? 0 : waitingBytes() + (scheduler.quiescence.isSettled() ? 0 : takenBytes());
    }

    @Override
    public long takenBytes() {
        return scheduler.takenBytes;
    }

    @Override
    public long waitingBytes() {
        return scheduler.waitingBytes;
    }

    /** Returns 0, because each stream has its own flow control. */
    @Override
    public long roomBytes() {
        return 0;
    }
}
