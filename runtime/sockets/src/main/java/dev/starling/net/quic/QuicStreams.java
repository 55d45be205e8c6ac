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
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the streams of a QUIC connection to the {@link Multiplexer} interface. Writes go directly to the streams.
 * Their events are emitted on the next {@link MuxInput.FromBelow}, whose bytes are only a signal to poll.
 */
final class QuicStreams implements Multiplexer {
    final StallDetector stalls;
    private final QuicLink link;
    private final QuicChannel channel;
    private final YamuxConfig.Streams limits;
    private final YamuxConfig.Windows windows;
    private final YamuxMachine.Growth growth;
    private final StreamLimits streamLimits = new StreamLimits();
    private final Map<Long, QuicStream> all = new LinkedHashMap<>();
    private final ArrayDeque<QuicStream> withEvents = new ArrayDeque<>();
    /** The inbound streams that have not been announced yet. */
    private final List<QuicStream> unannounced = new ArrayList<>();

    private final ArrayDeque<Long> tokens = new ArrayDeque<>();
    /** The streams that are neither written nor read any more, with the times at which they are reset. */
    private final SequencedMap<Long, Long> lingering = new LinkedHashMap<>();

    private final UnconfirmedFins unconfirmedFins;
    private final FinNotices notices;
    private final EarlyFinNotices earlyNotices;
    private final SendCapacity capacity;
    private final SendScheduler scheduler;
    private final QuiescenceDetector quiescence;
    private final DeliveryProbe delivery;
    private final ReadGrace grace = new ReadGrace();
    private int outboundStreams;
    private int abandoned;
    private long waiting;
    private long taken;
    private long undelivered;
    private long resetCode;
    private boolean used;
    private boolean goingAway;
    private @Nullable RemoteClose remoteClose;
    private boolean closed;

    QuicStreams(QuicLink link, QuicChannel channel, YamuxConfig config, YamuxMachine.Growth growth) {
        this.link = link;
        this.channel = channel;
        this.growth = growth;
        limits = config.streams();
        windows = config.windows();
        stalls = new StallDetector(link.path());
        quiescence = new QuiescenceDetector(link.path());
        capacity = new SendCapacity(channel, link.path());
        unconfirmedFins = new UnconfirmedFins(capacity, quiescence);
        delivery = new DeliveryProbe(channel, link, capacity);
        notices = new FinNotices(channel, link::scheduleNotification);
        scheduler = new SendScheduler(link, capacity, quiescence, unconfirmedFins, notices);
        earlyNotices = new EarlyFinNotices(link.theirFirstStream(), options().inboundStreams());
    }

    QuicOptions options() {
        return link.options();
    }

    // ---- calls from the streams

    void markEvents(QuicStream stream) {
        if (!stream.hasEvents) {
            stream.hasEvents = true;
            withEvents.add(stream);
        }
        link.scheduleNotification();
    }

    void requestRead(QuicStream stream) {
        stream.readRequested = true;
        link.requestRead(stream);
    }

    /** Opens a stream's window for bytes that were read or discarded. Other implementations have only QUIC's own flow control. */
    void consumed(QuicStream stream, int bytes) {
        if (notices.isRemoteStarling()
                && stream.window.consume(bytes, link.loop().nowNs(), quiescence::rttNs)) {
            streamLimits.announce(stream.number, stream.window.limit());
            link.scheduleNotification();
        }
    }

    long initialSendLimit() {
        return streamLimits.remoteInitialLimit();
    }

    void written(int bytes) {
        waiting += bytes;
    }

    /**
     * Accounts for bytes that have left the send buffer.
     *
     * @param asWanted whether they were sent or discarded on purpose
     */
    void taken(int bytes, boolean asWanted) {
        waiting -= bytes;
        if (asWanted) {
            taken += bytes;
        } else {
            undelivered += bytes;
        }
    }

    void resetBy(long code) {
        resetCode = code;
    }

    void abandoned() {
        abandoned++;
    }

    void gone(QuicStream stream) {
        if (all.remove(stream.number) != null && stream.isOurs()) {
            outboundStreams--;
        }
        stream.window.release();
        if (stream.hasRemoteEnded()) {
            streamLimits.forget(stream.number);
        } else if (notices.isRemoteStarling()) {
            streamLimits.announce(stream.number, StreamLimits.RESET);
        }
        lingering.remove(stream.number);
        scheduler.remove(stream);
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
        if (id >= 0) {
            endsAt(id, value);
            return;
        }
        streamLimits.received(id, value, all);
        link.scheduleNotification();
    }

    private void endsAt(long stream, long bytes) {
        QuicStream one = all.get(stream);
        if (one == null) {
            earlyNotices.endsAt(stream, bytes);
        } else {
            one.endsAt(bytes);
        }
    }

    private QuicStream prepare(QuicStreamChannel stream) {
        QuicStream made =
                new QuicStream(this, scheduler, stream, new ReceiveWindow(stream.streamId(), windows, growth));
        stream.config()
                .setAllowHalfClosure(true)
                .setAutoRead(false)
                .setRecvByteBufAllocator(() -> new ReadDeferringAllocator(
                        (RecvByteBufAllocator.ExtendedHandle) QuicSocket.READ_BUFFERS.newHandle(), made::beforeRead));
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
        if (used && !closed && notices.isRemoteStarling()) {
            streamLimits.adaptTo(all.size());
            notices.sendLimits(streamLimits, nowNs);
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
        all.values().forEach(QuicStream::readAll);
    }

    void dropData() {
        all.values().forEach(QuicStream::release);
        unconfirmedFins.clear();
    }

    void release() {
        dropData();
        scheduler.release();
    }

    // ---- Multiplexer

    @Override
    public void handle(MuxInput input, Env<? super MuxOutput> env) {
        if (closed) {
            ClosedMultiplexer.handle(input, env);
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
            case MuxInput.Write write -> write(write.stream(), write.data());
            case MuxInput.Finish(long stream) -> use(stream, QuicStream::finish);
            case MuxInput.StopReading(long stream) -> use(stream, QuicStream::stopReading);
            case MuxInput.Reset(long stream) -> {
                use(stream, QuicStream::reset);
                env.out(new MuxOutput.Gone(stream));
            }
            case MuxInput.Consumed(long stream, int bytes) -> use(stream, one -> one.consumed(bytes));
            case MuxInput.Ping(long token) -> env.out(new MuxOutput.Pong(token, quiescence.rttNs()));
            case MuxInput.GoAway(MuxCode code) -> goAway(code, env);
            case MuxInput.Tick() -> tick(env);
        }
        closeIfDone(env);
    }

    private void write(long stream, ByteBuffer data) {
        QuicStream one = all.get(stream);
        if (one == null) {
            data.position(data.limit());
        } else {
            one.write(data);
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
            env.out(new MuxOutput.Writable(stream.number, options().unsentBytes()));
        }
        unannounced.clear();
        for (QuicStream next = withEvents.poll(); next != null && !closed; next = withEvents.poll()) {
            next.hasEvents = false;
            next.emitEvents(env);
            // A Starling peer still reads what it has received after the connection has closed.
            grace.update(next.number, notices.isRemoteStarling() ? 0 : next.unansweredBytes(), env.nowNs());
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
            link.ownResetToken().ifPresent(token -> notices.addResetToken(token, nowNs));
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
            stalls.streamOpened(env.nowNs());
            env.out(new MuxOutput.Opened(tokens.remove(), one.number));
            env.out(new MuxOutput.Writable(one.number, options().unsentBytes()));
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
        stalls.poll(all.values(), env.nowNs()).ifPresent(blocking -> {
            link.countStalledStream();
            resetCode = 0;
            env.out(new MuxOutput.WasReset(blocking.number));
            blocking.reset();
            env.out(new MuxOutput.Gone(blocking.number));
        });
        if (env.nowNs() >= notices.deadlineNs()) {
            notices.send(env.nowNs());
        }
        while (!lingering.isEmpty() && lingering.firstEntry().getValue() <= env.nowNs()) {
            long stream = lingering.pollFirstEntry().getKey();
            use(stream, QuicStream::reset);
            env.out(new MuxOutput.Gone(stream));
        }
    }

    /**
     * Closes the connection when that is due. QUIC discards data in flight on close, so a graceful close waits until it
     * has been acknowledged.
     */
    private void closeIfDone(Env<? super MuxOutput> env) {
        if (abandoned > 2 * options().abandonedMax() && !closed) {
            // The remote peer keeps one stream open and continues to abandon others.
            close(
                    MuxEnd.CLOSED_HERE,
                    "more than " + 2 * options().abandonedMax() + " of its streams were given up",
                    env);
        } else if (abandoned > options().abandonedMax() && !goingAway) {
            goingAway = true;
            env.out(new MuxOutput.GoneAway());
        }
        if (goingAway && !closed) {
            notices.send(env.nowNs());
        }
        boolean read = goingAway && grace.isOver(env.nowNs());
        if (goingAway && !closed && waiting == 0 && isUnused() && notices.isEmpty()) {
            boolean settled = unconfirmedFins.isEmpty() && quiescence.isSettled(env.nowNs());
            if ((delivery.isDelivered(capacity.submittedBytes() + notices.batchesSent()) || settled) && read) {
                close(MuxEnd.NORMAL, "no stream is left after going away", env);
            } else {
                link.markBlocked();
            }
        }
    }

    private boolean isUnused() {
        return all.values().stream().allMatch(QuicStream::isAbandoned);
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

        long again = Math.min(Math.min(notices.deadlineNs(), grace.deadlineNs()), stalls.deadlineNs());
        return Math.min(Math.min(scheduler.deadlineNs(), linger), Math.min(quiescence.deadlineNs(), again));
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
        return undelivered;
    }

    @Override
    public long unarrivedBytes() {
        return closed ? 0 : waiting + (quiescence.isSettled() ? 0 : taken);
    }

    @Override
    public long takenBytes() {
        return taken;
    }

    @Override
    public long waitingBytes() {
        return waiting;
    }

    /** Returns 0, because each stream has its own flow control. */
    @Override
    public long roomBytes() {
        return 0;
    }
}
