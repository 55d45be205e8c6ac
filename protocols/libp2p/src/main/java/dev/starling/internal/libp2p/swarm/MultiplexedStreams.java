package dev.starling.internal.libp2p.swarm;

import dev.starling.config.YamuxConfig;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.libp2p.security.Secured;
import dev.starling.internal.libp2p.yamux.Multiplexer;
import dev.starling.internal.libp2p.yamux.MuxCode;
import dev.starling.internal.libp2p.yamux.MuxInput;
import dev.starling.internal.libp2p.yamux.MuxOutput;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The streams of one connection, whatever its transport. It takes them from a {@link Multiplexer}, and negotiates the protocol of each
 * before it is reported. Until {@link #start} has been called, requests for streams are refused.
 */
public final class MultiplexedStreams implements Machine<ConnectionInput, ConnectionOutput> {
    private final StreamNegotiator streams;
    private final ConnectionSetup setup;
    /** The inputs that wait until the multiplexer has finished its current one, or null while the queue is empty. */
    private @Nullable Deque<MuxInput> deferred;

    private @Nullable Multiplexer mux;
    /** The streams that may still be opened before the remote peer has sent stream data, or -1 if there is no such limit. */
    private int earlyStreams = -1;
    /** The requests beyond that limit. */
    private List<MuxInput> lateOpens = List.of();

    private boolean inMux;
    private boolean closed;

    public MultiplexedStreams(ConnectionSetup setup) {
        this.setup = setup;
        streams = new StreamNegotiator(setup.supported(), this::defer);
    }

    /**
     * Reports {@link ConnectionOutput.Ready}, because the remote peer has been authenticated.
     *
     * @param name the multiplexer's protocol id, or the name of a transport that has its own streams
     */
    public void start(Secured channel, String name, Multiplexer multiplexer, Env<? super ConnectionOutput> env) {
        mux = multiplexer;
        env.out(new ConnectionOutput.Ready(channel, name));
        feedMuxer(new MuxInput.Begin(), env);
    }

    /** Ends all streams, refuses the pending requests and reports {@link ConnectionOutput.Closed}. An output's handler may call this. */
    public void close(String code, String reason, Env<? super ConnectionOutput> env) {
        if (!closed) {
            closed = true;
            deferred = null;
            streams.closed(env);
            env.out(new ConnectionOutput.Closed(code, reason));
        }
    }

    public boolean isClosed() {
        return closed;
    }

    /**
     * Lets a stream send its FIN before the remote peer has confirmed its protocol, which saves a round trip. Call this only if the remote
     * peer is known to accept that, because js-libp2p resets such a stream.
     */
    public void allowEarlyFin() {
        streams.allowEarlyFin();
    }

    /** Opens at most this many streams before the remote peer has sent data on one. */
    void limitEarlyStreams(int max) {
        earlyStreams = max;
    }

    /** Returns the number of streams that are in use or being negotiated. */
    public int count() {
        return streams.count();
    }

    /** Returns the number of written bytes that have not been sent, or whose arrival is not yet confirmed. */
    public long unarrivedBytes() {
        return mux == null ? 0 : mux.unarrivedBytes();
    }

    /** Returns the number of written bytes that are waiting to be sent. */
    public long waitingBytes() {
        return mux == null ? 0 : mux.waitingBytes();
    }

    /** Returns the number of written bytes that have been sent. */
    public long takenBytes() {
        return mux == null ? 0 : mux.takenBytes();
    }

    /**
     * Returns the number of written bytes that were lost, or would be if the connection ended now. Streams that the application has reset
     * do not count.
     */
    public long undeliveredBytes() {
        return mux == null ? 0 : mux.undeliveredBytes() + mux.waitingBytes();
    }

    @Override
    public long deadlineNs() {
        return closed || mux == null ? Env.NEVER : Math.min(streams.deadlineNs(), mux.deadlineNs());
    }

    @Override
    public void handle(ConnectionInput input, Env<? super ConnectionOutput> env) {
        if (closed) {
            handleAfterClose(input, env);
            return;
        }
        switch (input) {
            case ConnectionInput.Begin() -> {}
            case ConnectionInput.FromBelow(ByteBuffer data) -> feedMuxer(new MuxInput.FromBelow(data), env);
            case ConnectionInput.EndBelow() -> feedMuxer(new MuxInput.EndBelow(), env);
            case ConnectionInput.Room(int bytes) -> feedMuxer(new MuxInput.Room(bytes), env);
            case ConnectionInput.Poll() -> feedMuxer(new MuxInput.Poll(), env);
            case ConnectionInput.Open open -> open(open, env);
            case ConnectionInput.Write(long stream, ByteBuffer data, int headroom) ->
                feedMuxer(new MuxInput.Write(stream, data, headroom), env);
            case ConnectionInput.Finish(long stream) -> {
                if (!streams.deferFinish(stream, env.nowNs())) {
                    feedMuxer(new MuxInput.Finish(stream), env);
                }
            }
            case ConnectionInput.Reset(long stream) -> {
                streams.forget(stream);
                feedMuxer(new MuxInput.Reset(stream), env);
            }
            case ConnectionInput.StopReading(long stream) -> {
                if (!streams.deferStopReading(stream, env.nowNs())) {
                    feedMuxer(new MuxInput.StopReading(stream), env);
                }
            }
            case ConnectionInput.Consumed(long stream, int bytes) ->
                feedMuxer(new MuxInput.Consumed(stream, bytes), env);
            case ConnectionInput.Ping(long token) -> ping(token, env);
            case ConnectionInput.Close() -> goAway(MuxCode.NORMAL, env);
            case ConnectionInput.Abort() -> goAway(MuxCode.INTERNAL_ERROR, env);
            case ConnectionInput.Tick() -> {
                streams.tick(env);
                feedMuxer(new MuxInput.Tick(), env);
            }
        }
    }

    /** Handles input after the connection has closed. Requests still get a refusal. */
    private static void handleAfterClose(ConnectionInput input, Env<? super ConnectionOutput> env) {
        if (input instanceof ConnectionInput.Open open) {
            env.out(new ConnectionOutput.Refused(open.token(), CloseCode.CLOSED.code, "the connection is closed"));
        } else if (input instanceof ConnectionInput.Ping ping) {
            env.out(new ConnectionOutput.Refused(ping.token(), CloseCode.CLOSED.code, "the connection is closed"));
        }
    }

    private void ping(long token, Env<? super ConnectionOutput> env) {
        if (mux == null) {
            env.out(new ConnectionOutput.Refused(token, "not-ready", "the connection is not secure yet"));
        } else {
            feedMuxer(new MuxInput.Ping(token), env);
        }
    }

    private void open(ConnectionInput.Open open, Env<? super ConnectionOutput> env) {
        if (mux == null) {
            env.out(new ConnectionOutput.Refused(open.token(), "not-ready", "the connection is not secure yet"));
        } else if (!streams.request(open.token(), open.protocols())) {
            env.out(new ConnectionOutput.Refused(
                    open.token(),
                    "bad-open",
                    "cannot open a stream: the protocol list is empty or this token is already in use: "
                            + open.token()));
        } else if (earlyStreams == 0) {
            lateOpens = lateOpens.isEmpty() ? new ArrayList<>() : lateOpens;
            lateOpens.add(new MuxInput.Open(open.token()));
        } else {
            earlyStreams -= earlyStreams > 0 ? 1 : 0;
            feedMuxer(new MuxInput.Open(open.token()), env);
        }
    }

    /** Lifts the limit on early streams, because the remote peer has finished its upgrade. */
    private void onResponse() {
        if (earlyStreams >= 0) {
            earlyStreams = -1;
            lateOpens.forEach(this::defer);
            lateOpens = List.of();
        }
    }

    private void goAway(MuxCode code, Env<? super ConnectionOutput> env) {
        if (mux == null) {
            close("closed-here", "closed before it was secure", env);
        } else {
            feedMuxer(new MuxInput.GoAway(code), env);
        }
    }

    /**
     * Passes an input to the multiplexer, followed by any inputs that the stream negotiations have queued meanwhile.
     */
    private void feedMuxer(MuxInput input, Env<? super ConnectionOutput> env) {
        Multiplexer machine = mux;
        if (machine == null || closed) {
            return;
        }
        if (inMux) {
            throw new IllegalStateException("reentrant call of the multiplexer with " + input);
        }
        handle(machine, input, env);
        while (deferred != null && !closed) {
            handle(machine, next(deferred), env);
        }
    }

    private void defer(MuxInput input) {
        Deque<MuxInput> queue = deferred;
        if (queue == null) {
            queue = new ArrayDeque<>(2);
            deferred = queue;
        }
        queue.add(input);
    }

    private MuxInput next(Deque<MuxInput> queue) {
        MuxInput next = queue.remove();
        if (queue.isEmpty()) {
            deferred = null;
        }
        return next;
    }

    private void handle(Multiplexer machine, MuxInput input, Env<? super ConnectionOutput> env) {
        inMux = true;
        machine.handle(input, env.as(output -> onMuxOutput(output, env)));
        inMux = false;
    }

    private void onMuxOutput(MuxOutput output, Env<? super ConnectionOutput> env) {
        if (closed) {
            // The connection was closed while the multiplexer was handling an input.
            return;
        }
        switch (output) {
            case MuxOutput.Down(ByteBuffer data) -> env.out(new ConnectionOutput.Down(data));
            case MuxOutput.Opened(long token, long stream) -> streams.opened(token, stream, env);
            case MuxOutput.Refused refused -> onRefused(refused, env);
            case MuxOutput.Accepted(long stream) -> streams.accepted(stream, env);
            case MuxOutput.Data(long stream, ByteBuffer data) -> {
                onResponse();
                streams.data(stream, data, env);
            }
            case MuxOutput.Finished(long stream) -> streams.finished(stream, env);
            case MuxOutput.WasReset(long stream) -> streams.wasReset(stream, resetCode(), env);
            case MuxOutput.Writable(long stream, int bytes) -> streams.writable(stream, bytes, env);
            case MuxOutput.Gone(long stream) -> streams.gone(stream, env);
            case MuxOutput.Pong(long token, long rttNs) -> env.out(new ConnectionOutput.Pong(token, rttNs));
            case MuxOutput.GoneAway() -> env.out(new ConnectionOutput.GoneAway());
            case MuxOutput.Closed ended ->
                close(ended.end().name().toLowerCase(Locale.ROOT).replace('_', '-'), ended.reason(), env);
        }
    }

    private String resetCode() {
        long code = mux == null ? 0 : mux.resetCode();
        if (code == Multiplexer.NOT_TAKEN) {
            return ConnectionOutput.WasReset.NOT_TAKEN;
        }
        return code == 0 ? CloseCode.RESET.code : ConnectionOutput.WasReset.WITH_CODE + code;
    }

    private void onRefused(MuxOutput.Refused refused, Env<? super ConnectionOutput> env) {
        String code = refused.reason().name().toLowerCase(Locale.ROOT).replace('_', '-');
        if (refused.reason() == MuxOutput.Refusal.TOO_MANY_PINGS) {
            // A ping may have the same token as a stream that is being opened, so that stream's state is left alone.
            env.out(new ConnectionOutput.Refused(refused.token(), code, "the multiplexer refused the ping: " + code));
        } else {
            streams.refused(refused.token());
            env.out(new ConnectionOutput.Refused(refused.token(), code, describe(refused.reason())));
        }
    }

    private String describe(MuxOutput.Refusal reason) {
        YamuxConfig.Streams limits = setup.yamux().streams();
        return switch (reason) {
            case TOO_MANY_WAITING ->
                limits.outboundMax() + " streams are open on this connection and " + limits.waitingMax()
                        + " are waiting to be opened, which is the limit"
                        + " (YamuxConfig.Streams); try again when some have ended";
            case TOO_MANY_PINGS -> "too many pings are in flight";
            case NUMBERS_EXHAUSTED -> "all stream ids of this connection have been used; open a new connection";
            case GONE_AWAY -> "the connection is shutting down and accepts no new streams";
            case CLOSED -> "the connection is closed";
        };
    }
}
