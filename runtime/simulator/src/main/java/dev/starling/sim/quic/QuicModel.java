package dev.starling.sim.quic;

import dev.starling.core.Env;
import dev.starling.mux.Multiplexer;
import dev.starling.mux.MuxCode;
import dev.starling.mux.MuxEnd;
import dev.starling.mux.MuxInput;
import dev.starling.mux.MuxOutput;
import dev.starling.mux.YamuxConfig;
import dev.starling.mux.YamuxMachine;
import dev.starling.peer.flow.QuicSettings;
import dev.starling.peer.flow.ReceiveWindow;
import dev.starling.sim.tcp.TcpConnection;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * The multiplexer of a modelled QUIC connection. It follows the rules of the real transport between two Starling peers, with
 * the same {@link QuicSettings} and {@link ReceiveWindow}. Both ends are this class, so it does not validate frames.
 */
public final class QuicModel implements Multiplexer {
    /** The bytes that a stream sends before the next one has its turn. */
    private static final int TURN_BYTES = 16 << 10;

    private static final long CLOSE_POLL_NS = 20_000_000;

    private final TcpConnection connection;
    private final YamuxConfig config;
    private final YamuxMachine.Growth growth;
    private final IdleTimer idle;
    private final Map<Long, ModelStream> streams = new LinkedHashMap<>();
    private final SequencedSet<ModelStream> sending = new LinkedHashSet<>();
    /** The abandoned streams, with the times at which they are reset. */
    private final SequencedMap<ModelStream, Long> lingering = new LinkedHashMap<>();
    /** The tokens of the streams that wait to be opened. */
    private final ArrayDeque<Long> waiting = new ArrayDeque<>(2);

    private final ByteBuffer header = ByteBuffer.allocate(Frame.HEADER_BYTES);
    private long bodyStream;
    private int bodyBytes;

    private int nextId;
    private int streamCredit;
    private int outboundStreams;
    private long ownInitialLimit = QuicSettings.STREAM_BYTES;
    private long remoteInitialLimit = QuicSettings.STREAM_BYTES;
    private long roomBytes;
    private long waitingBytes;
    private long takenBytes;
    private long undeliveredBytes;
    private long closePollNs = Env.NEVER;
    private boolean goingAway;
    private boolean closedByRemote;
    private boolean closed;

    public QuicModel(TcpConnection connection, YamuxConfig config, YamuxMachine.Growth growth) {
        this.connection = connection;
        this.config = config;
        this.growth = growth;
        idle = new IdleTimer(connection.isDialer());
        nextId = connection.isDialer() ? 1 : 2;
        streamCredit = connection.remoteHello().inboundStreams();
    }

    @Override
    public void handle(MuxInput input, Env<? super MuxOutput> env) {
        if (closed) {
            return;
        }
        idle.received(env.nowNs() - connection.sending.sinceLastAckNs());
        switch (input) {
            case MuxInput.Begin() -> idle.received(env.nowNs());
            case MuxInput.Room(int bytes) -> roomBytes += bytes;
            case MuxInput.FromBelow(ByteBuffer data) -> receive(data, env);
            case MuxInput.EndBelow() -> closeByRemote(env);
            case MuxInput.Open(long token) -> open(token, env);
            case MuxInput.Write write ->
                write(write.stream(), copy(write.data(), write.data().remaining()));
            case MuxInput.Finish(long id) ->
                use(id, stream -> {
                    stream.finishing = true;
                    sending.add(stream);
                });
            case MuxInput.StopReading(long id) ->
                use(id, stream -> {
                    stream.discarding = true;
                    consume(stream, stream.unreadBytes, env);
                });
            case MuxInput.Reset(long id) -> use(id, stream -> reset(stream, env));
            case MuxInput.Consumed(long id, int bytes) ->
                use(id, stream -> consume(stream, Math.min(bytes, stream.unreadBytes), env));
            case MuxInput.Ping(long token) -> env.out(new MuxOutput.Pong(token, connection.roundTripNs()));
            case MuxInput.GoAway(MuxCode code) -> goAway(code, env);
            case MuxInput.Tick() -> tick(env);
        }
        if (!closed) {
            sendData(env);
            openWaiting(env);
            adaptInitialLimit(env);
            closeIfDone(env);
        }
    }

    private void use(long id, Consumer<ModelStream> action) {
        ModelStream stream = streams.get(id);
        if (stream != null) {
            action.accept(stream);
        }
    }

    private static ByteBuffer take(ByteBuffer from, int bytes) {
        ByteBuffer part = from.slice(from.position(), bytes);
        from.position(from.position() + bytes);
        return part;
    }

    private static ByteBuffer copy(ByteBuffer from, int bytes) {
        return ByteBuffer.allocate(bytes).put(take(from, bytes)).flip();
    }

    // ---- opening and ending streams

    private void open(long token, Env<? super MuxOutput> env) {
        if (goingAway) {
            env.out(new MuxOutput.Refused(token, MuxOutput.Refusal.GONE_AWAY));
        } else if (waiting.size() >= config.streams().waitingMax()) {
            env.out(new MuxOutput.Refused(token, MuxOutput.Refusal.TOO_MANY_WAITING));
        } else {
            waiting.add(token);
        }
    }

    private void openWaiting(Env<? super MuxOutput> env) {
        while (!waiting.isEmpty()
                && streamCredit > 0
                && outboundStreams < config.streams().outboundMax()) {
            streamCredit--;
            outboundStreams++;
            send(Frame.Type.OPEN, nextId, 0, env);
            add(nextId, new MuxOutput.Opened(waiting.remove(), nextId), env);
            nextId += 2;
        }
    }

    private void add(int id, MuxOutput announcement, Env<? super MuxOutput> env) {
        streams.put((long) id, new ModelStream(id, new ReceiveWindow(id, config.windows(), growth)));
        env.out(announcement);
        env.out(new MuxOutput.Writable(id, QuicSettings.UNSENT_BYTES));
    }

    private void reset(ModelStream stream, Env<? super MuxOutput> env) {
        send(Frame.Type.RESET, stream.id, 0, env);
        remove(stream, env);
    }

    private void fail(ModelStream stream, Env<? super MuxOutput> env) {
        undeliveredBytes += ModelStream.bytes(stream.unsent);
        env.out(new MuxOutput.WasReset(stream.id));
        reset(stream, env);
    }

    private void settle(ModelStream stream, Env<? super MuxOutput> env) {
        if (stream.isDone()) {
            remove(stream, env);
        } else if (stream.isAbandoned()) {
            lingering.putIfAbsent(stream, env.nowNs() + config.streams().lingerNs());
        }
    }

    private void remove(ModelStream stream, Env<? super MuxOutput> env) {
        streams.remove((long) stream.id);
        sending.remove(stream);
        lingering.remove(stream);
        waitingBytes -= ModelStream.bytes(stream.unsent);
        stream.window.release();
        if (stream.id % 2 == nextId % 2) {
            outboundStreams--;
        } else {
            send(Frame.Type.STREAM_CREDIT, 0, 0, env);
        }
        env.out(new MuxOutput.Gone(stream.id));
    }

    // ---- sending

    private void write(long id, ByteBuffer data) {
        ModelStream stream = streams.get(id);
        if (stream != null && !stream.finishing && data.hasRemaining()) {
            waitingBytes += data.remaining();
            stream.unsent.add(data);
            sending.add(stream);
        }
    }

    private void sendData(Env<? super MuxOutput> env) {
        while (!sending.isEmpty() && roomBytes > 0) {
            ModelStream stream = sending.removeFirst();
            ByteBuffer next = stream.unsent.peek();
            long credit = Math.max(stream.sendLimit, remoteInitialLimit) - stream.sentBytes;
            if (next != null && credit > 0) {
                int bytes = (int) Math.min(credit, Math.min(next.remaining(), TURN_BYTES));
                send(Frame.Type.DATA, stream.id, bytes, env);
                env.out(new MuxOutput.Down(take(next, bytes)));
                if (!next.hasRemaining()) {
                    stream.unsent.remove();
                }
                stream.sentBytes += bytes;
                roomBytes -= bytes;
                waitingBytes -= bytes;
                takenBytes += bytes;
                sending.add(stream);
                env.out(new MuxOutput.Writable(stream.id, bytes));
            } else if (next == null && stream.finishing && !stream.finSent) {
                stream.finSent = true;
                send(Frame.Type.FIN, stream.id, 0, env);
                settle(stream, env);
            }
        }
    }

    /** Only stream data waits for the link, so the credit can become slightly negative. */
    private void send(Frame.Type type, int stream, long value, Env<? super MuxOutput> env) {
        idle.sent(env.nowNs());
        roomBytes -= Frame.HEADER_BYTES;
        env.out(new MuxOutput.Down(new Frame(type, stream, value).encode()));
    }

    // ---- receiving

    private void receive(ByteBuffer data, Env<? super MuxOutput> env) {
        idle.received(env.nowNs());
        idle.countBurst(env.nowNs());
        while (data.hasRemaining()) {
            if (bodyBytes > 0) {
                ByteBuffer part = copy(data, Math.min(bodyBytes, data.remaining()));
                bodyBytes -= part.remaining();
                use(bodyStream, stream -> {
                    stream.held.add(part);
                    deliver(stream, env);
                });
            } else if (!header.put(take(data, Math.min(header.remaining(), data.remaining())))
                    .hasRemaining()) {
                Frame frame = Frame.decode(header.flip());
                header.clear();
                onFrame(frame, env);
            }
        }
    }

    private void onFrame(Frame frame, Env<? super MuxOutput> env) {
        int id = frame.stream();
        switch (frame.type()) {
            case OPEN -> add(id, new MuxOutput.Accepted(id), env);
            case DATA -> {
                bodyStream = id;
                bodyBytes = (int) frame.value();
            }
            case FIN ->
                use(id, stream -> {
                    stream.finReceived = true;
                    deliver(stream, env);
                });
            case RESET ->
                use(id, stream -> {
                    if (!stream.finSent || !stream.finDelivered) {
                        fail(stream, env);
                    }
                });
            case LIMIT ->
                use(id, stream -> {
                    stream.sendLimit = frame.value();
                    sending.add(stream);
                });
            case INITIAL_LIMIT -> {
                remoteInitialLimit = frame.value();
                sending.addAll(streams.values());
            }
            case STREAM_CREDIT -> streamCredit++;
            case PING -> send(Frame.Type.PONG, 0, 0, env);
            case PONG -> {}
        }
    }

    private void deliver(ModelStream stream, Env<? super MuxOutput> env) {
        while (!stream.held.isEmpty() && (closedByRemote || stream.unreadBytes <= stream.window.size())) {
            ByteBuffer data = stream.held.remove();
            if (stream.discarding) {
                stream.discardedBytes += data.remaining();
                openWindow(stream, data.remaining(), env);
            } else {
                stream.unreadBytes += data.remaining();
                env.out(new MuxOutput.Data(stream.id, data));
            }
        }
        if (stream.discardedBytes > QuicSettings.UNWANTED_BYTES_MAX) {
            fail(stream, env);
            return;
        }
        if (stream.finReceived && stream.held.isEmpty() && !stream.finDelivered) {
            stream.finDelivered = true;
            env.out(new MuxOutput.Finished(stream.id));
        }
        settle(stream, env);
    }

    private void consume(ModelStream stream, int bytes, Env<? super MuxOutput> env) {
        stream.unreadBytes -= bytes;
        openWindow(stream, bytes, env);
        deliver(stream, env);
    }

    private void openWindow(ModelStream stream, int bytes, Env<? super MuxOutput> env) {
        if (!stream.finReceived && stream.window.consume(bytes, env.nowNs(), connection::roundTripNs)) {
            send(Frame.Type.LIMIT, stream.id, stream.window.limit(), env);
        }
    }

    private void adaptInitialLimit(Env<? super MuxOutput> env) {
        long limit = QuicSettings.initialLimit(ownInitialLimit, streams.size());
        if (limit != ownInitialLimit) {
            ownInitialLimit = limit;
            send(Frame.Type.INITIAL_LIMIT, 0, limit, env);
        }
    }

    // ---- timers and closing

    private void tick(Env<? super MuxOutput> env) {
        if (env.nowNs() >= idle.expiryNs()) {
            // The connection ends silently. The link then reports that to the host.
            closed = true;
            connection
                    .time()
                    .soon(() -> connection.fail(
                            "timeout", "nothing was received for " + QuicSettings.IDLE_TIMEOUT.toSeconds() + " s"));
            return;
        }
        if (env.nowNs() >= idle.pingNs()) {
            idle.pinged();
            send(Frame.Type.PING, 0, 0, env);
        }
        while (!lingering.isEmpty() && lingering.firstEntry().getValue() <= env.nowNs()) {
            reset(lingering.firstEntry().getKey(), env);
        }
    }

    private void goAway(MuxCode code, Env<? super MuxOutput> env) {
        goingAway = true;
        refuseWaiting(MuxOutput.Refusal.GONE_AWAY, env);
        if (code != MuxCode.NORMAL) {
            close(MuxEnd.CLOSED_HERE, "closed by this side", env);
        }
    }

    /** Acknowledgements are no inputs, so a closing connection polls for the last one. */
    private void closeIfDone(Env<? super MuxOutput> env) {
        boolean unused = goingAway && lingering.size() == streams.size();
        closePollNs = unused ? env.nowNs() + CLOSE_POLL_NS : Env.NEVER;
        if (unused && unarrivedBytes() == 0) {
            close(MuxEnd.NORMAL, "no stream is left after going away", env);
        }
    }

    private void closeByRemote(Env<? super MuxOutput> env) {
        closedByRemote = true;
        List.copyOf(streams.values()).forEach(stream -> deliver(stream, env));
        close(MuxEnd.NORMAL, "closed by the other side", env);
    }

    private void close(MuxEnd end, String reason, Env<? super MuxOutput> env) {
        closed = true;
        refuseWaiting(MuxOutput.Refusal.CLOSED, env);
        env.out(new MuxOutput.Closed(end, reason));
    }

    private void refuseWaiting(MuxOutput.Refusal reason, Env<? super MuxOutput> env) {
        waiting.forEach(token -> env.out(new MuxOutput.Refused(token, reason)));
        waiting.clear();
    }

    @Override
    public long deadlineNs() {
        long lingerNs = lingering.isEmpty() ? Env.NEVER : lingering.firstEntry().getValue();
        return closed ? Env.NEVER : Math.min(Math.min(idle.pingNs(), idle.expiryNs()), Math.min(lingerNs, closePollNs));
    }

    @Override
    public boolean goneAway() {
        return closedByRemote;
    }

    @Override
    public long resetCode() {
        return 0;
    }

    @Override
    public long unarrivedBytes() {
        return closed ? 0 : waitingBytes + connection.sending.unacknowledgedBytes();
    }

    @Override
    public long undeliveredBytes() {
        return undeliveredBytes;
    }

    @Override
    public long takenBytes() {
        return takenBytes;
    }

    @Override
    public long waitingBytes() {
        return waitingBytes;
    }

    @Override
    public long roomBytes() {
        return roomBytes;
    }
}
