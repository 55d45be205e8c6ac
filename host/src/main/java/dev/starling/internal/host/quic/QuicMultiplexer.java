package dev.starling.internal.host.quic;

import dev.starling.config.YamuxConfig;
import dev.starling.core.Env;
import dev.starling.internal.host.flow.ReceiveWindow;
import dev.starling.internal.libp2p.yamux.Multiplexer;
import dev.starling.internal.libp2p.yamux.MuxCode;
import dev.starling.internal.libp2p.yamux.MuxEnd;
import dev.starling.internal.libp2p.yamux.MuxInput;
import dev.starling.internal.libp2p.yamux.MuxOutput;
import dev.starling.internal.libp2p.yamux.YamuxMachine;
import dev.starling.internal.quic.Closure;
import dev.starling.internal.quic.QuicConnection;
import dev.starling.internal.quic.stream.QuicStream;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;

/** Presents the streams of a QUIC connection to the host. */
final class QuicMultiplexer implements Multiplexer {
    private final QuicConnection connection;
    private final YamuxConfig config;
    private final YamuxMachine.Growth growth;
    private final Map<Long, MuxStream> streams = new HashMap<>();
    private final ArrayDeque<Long> waitingTokens = new ArrayDeque<>(2);

    /** The abandoned streams, with the times at which they are reset. */
    private final SequencedMap<MuxStream, Long> lingering = new LinkedHashMap<>();

    private final ReadGrace grace = new ReadGrace();
    private long resetCode;
    private long undeliveredBytes;
    private boolean goingAway;
    private boolean closed;

    QuicMultiplexer(QuicConnection connection, YamuxConfig config, YamuxMachine.Growth growth) {
        this.connection = connection;
        this.config = config;
        this.growth = growth;
    }

    @Override
    public void handle(MuxInput input, Env<? super MuxOutput> env) {
        switch (input) {
            case MuxInput.Begin() -> {}
            case MuxInput.OfByteStream unused ->
                throw new IllegalArgumentException("QUIC has no byte stream for " + input);
            case MuxInput.Poll() -> poll(env);
            case MuxInput.Open(long token) -> open(token, env);
            case MuxInput.Write write -> {
                update(write.stream(), stream -> stream.write(write.data()), env);
                write.data().position(write.data().limit());
            }
            case MuxInput.Finish(long id) -> update(id, stream -> stream.quic.out.finish(), env);
            case MuxInput.StopReading(long id) -> update(id, stream -> stream.stopReading(env.nowNs()), env);
            case MuxInput.Consumed(long id, int bytes) -> update(id, stream -> stream.consume(bytes, env.nowNs()), env);
            case MuxInput.Reset(long id) ->
                Optional.ofNullable(streams.get(id)).ifPresent(stream -> reset(stream, env));
            case MuxInput.Ping(long token) ->
                env.out(new MuxOutput.Pong(token, connection.statistics().rttNs()));
            case MuxInput.GoAway(MuxCode code) -> goAway(code, env);
            case MuxInput.Tick() -> {
                while (lingerDeadlineNs() <= env.nowNs()) {
                    reset(lingering.firstEntry().getKey(), env);
                }
            }
        }
        openWaiting(env);
        if (goingAway && grace.isOver(env.nowNs()) && streams.size() == lingering.size() && connection.isDelivered()) {
            close(MuxEnd.NORMAL, "no stream is left after going away", env);
        }
    }

    private void poll(Env<? super MuxOutput> env) {
        for (QuicStream quic = connection.pollStream(); quic != null && !closed; quic = connection.pollStream()) {
            MuxStream stream = streams.get(quic.id());
            if (stream == null) {
                stream = add(quic);
                env.out(new MuxOutput.Accepted(quic.id()));
            }
            advance(stream, env);
        }
        Closure closure = connection.closure();
        if (closure != null && closure.cause() == Closure.Cause.REMOTE_APPLICATION) {
            close(closure.code() == 0 ? MuxEnd.NORMAL : MuxEnd.REMOTE_ERROR, Closures.reason(closure), env);
        }
    }

    private MuxStream add(QuicStream quic) {
        YamuxConfig.Sending sending = config.sending();
        boolean small =
                connection.isMemoryScarce() || (long) streams.size() * sending.bufferBytes() >= sending.totalBytesMax();
        MuxStream stream = new MuxStream(
                connection,
                quic,
                new ReceiveWindow(quic.id(), config.windows(), growth),
                small ? sending.lowBufferBytes() : sending.bufferBytes());
        streams.put(quic.id(), stream);
        return stream;
    }

    private void update(long id, Consumer<MuxStream> change, Env<? super MuxOutput> env) {
        MuxStream stream = streams.get(id);
        if (stream != null) {
            change.accept(stream);
            advance(stream, env);
        }
    }

    private void advance(MuxStream stream, Env<? super MuxOutput> env) {
        stream.emit(env);
        if (stream.failure() != QuicStream.NO_CODE) {
            resetCode = stream.failure();
            undeliveredBytes += stream.unsentBytes();
            env.out(new MuxOutput.WasReset(stream.quic.id()));
            reset(stream, env);
        } else if (stream.hasSentAll()) {
            // Starling still reads what it has received after the connection has closed.
            if (!connection.isRemoteStarling()) {
                grace.update(stream.quic.id(), stream.unansweredBytes(), env.nowNs());
            }
            if (stream.isComplete()) {
                remove(stream, env);
            } else if (stream.isAbandoned()) {
                lingering.putIfAbsent(stream, env.nowNs() + config.streams().lingerNs());
            }
        }
    }

    private void reset(MuxStream stream, Env<? super MuxOutput> env) {
        stream.quic.out.reset(0);
        remove(stream, env);
    }

    private void remove(MuxStream stream, Env<? super MuxOutput> env) {
        stream.quic.close(0);
        stream.window.release();
        streams.remove(stream.quic.id());
        lingering.remove(stream);
        env.out(new MuxOutput.Gone(stream.quic.id()));
    }

    private void open(long token, Env<? super MuxOutput> env) {
        if (closed || goingAway) {
            env.out(new MuxOutput.Refused(token, closed ? MuxOutput.Refusal.CLOSED : MuxOutput.Refusal.GONE_AWAY));
        } else if (waitingTokens.size() >= config.streams().waitingMax()) {
            env.out(new MuxOutput.Refused(token, MuxOutput.Refusal.TOO_MANY_WAITING));
        } else {
            // The host opens a stream, for identify, on every connection that it keeps.
            connection.resume();
            waitingTokens.add(token);
        }
    }

    private void openWaiting(Env<? super MuxOutput> env) {
        QuicStream quic;
        while (!waitingTokens.isEmpty()
                && (quic = connection.openStream(config.streams().outboundMax())) != null) {
            env.out(new MuxOutput.Opened(waitingTokens.remove(), quic.id()));
            advance(add(quic), env);
        }
    }

    private void refuseWaiting(MuxOutput.Refusal reason, Env<? super MuxOutput> env) {
        while (!waitingTokens.isEmpty()) {
            env.out(new MuxOutput.Refused(waitingTokens.remove(), reason));
        }
    }

    private void goAway(MuxCode code, Env<? super MuxOutput> env) {
        goingAway = true;
        refuseWaiting(MuxOutput.Refusal.GONE_AWAY, env);
        if (code != MuxCode.NORMAL) {
            close(MuxEnd.CLOSED_HERE, "closed by this side", env);
        }
    }

    private void close(MuxEnd end, String reason, Env<? super MuxOutput> env) {
        if (!closed) {
            closed = true;
            streams.clear();
            lingering.clear();
            refuseWaiting(MuxOutput.Refusal.CLOSED, env);
            env.out(new MuxOutput.Closed(end, reason));
        }
    }

    private long lingerDeadlineNs() {
        return lingering.isEmpty() ? Env.NEVER : lingering.firstEntry().getValue();
    }

    @Override
    public long deadlineNs() {
        return closed ? Env.NEVER : Math.min(lingerDeadlineNs(), grace.deadlineNs());
    }

    @Override
    public long resetCode() {
        return resetCode;
    }

    @Override
    public long undeliveredBytes() {
        return undeliveredBytes;
    }

    @Override
    public long unarrivedBytes() {
        return closed ? 0 : connection.unsentBytes() + connection.unacknowledgedBytes();
    }

    @Override
    public long takenBytes() {
        return connection.sentBytes();
    }

    @Override
    public long waitingBytes() {
        return connection.unsentBytes();
    }
}
