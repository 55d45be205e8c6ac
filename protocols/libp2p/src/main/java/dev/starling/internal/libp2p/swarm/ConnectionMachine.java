package dev.starling.internal.libp2p.swarm;

import dev.starling.config.YamuxConfig;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.libp2p.security.Secured;
import dev.starling.internal.libp2p.yamux.Multiplexer;
import dev.starling.internal.libp2p.yamux.MuxCode;
import dev.starling.internal.libp2p.yamux.MuxInput;
import dev.starling.internal.libp2p.yamux.MuxOutput;
import dev.starling.internal.libp2p.yamux.YamuxMachine;
import dev.starling.internal.libp2p.yamux.YamuxRejection;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The protocol stack of one connection: the upgrade, the multiplexer, and protocol negotiation for each stream. The
 * package documentation has a diagram.
 *
 * <p>The first input is {@link ConnectionInput.Begin}, followed by bytes and send credit from below. Streams can be
 * opened after {@link ConnectionOutput.Ready}; earlier requests are refused.
 */
public final class ConnectionMachine implements ConnectionStack {
    /** The failure code of a secure channel that ended without its close notification. */
    private static final String TRUNCATED = "truncated";

    /** js-libp2p aborts a connection on which more than ten streams arrive before it has finished its upgrade. */
    private static final int EARLY_STREAMS_MAX = 8;

    private final SecureLayer upgrade;
    private final StreamNegotiator streams;
    private final ConnectionSetup setup;
    private final Supplier<? extends Multiplexer> muxers;
    /** The inputs that wait until the multiplexer has finished its current one, or null while the queue is empty. */
    private @Nullable Deque<MuxInput> deferred;

    private @Nullable Multiplexer mux;
    /** The streams that may still be opened before the remote peer has sent stream data, or -1 if there is no such limit. */
    private int earlyStreams = -1;
    /** The requests beyond that limit. */
    private List<MuxInput> lateOpens = List.of();

    private int earlyRoom;
    private boolean inMux;
    private boolean closed;

    /** Creates the machine for one connection. */
    public ConnectionMachine(ConnectionSetup setup) {
        this(setup, YamuxMachine.Growth.UNLIMITED);
    }

    /**
     * Creates a machine whose receive windows grow only within a memory budget.
     *
     * @param windows the driver's budget
     */
    public ConnectionMachine(ConnectionSetup setup, YamuxMachine.Growth windows) {
        this(
                setup,
                above -> new ConnectionUpgrade(setup, above),
                () -> new YamuxMachine(setup.dialer(), setup.yamux(), windows));
    }

    /**
     * Creates a machine for a transport that has its own handshake and streams, such as QUIC. Only the protocols of the
     * streams remain to be negotiated.
     *
     * @param channel the result of the transport's handshake
     * @param muxer the name of the transport's streams, which is reported instead of a multiplexer's protocol id
     * @param streams the transport's multiplexer, which receives the bytes from below unchanged
     */
    public ConnectionMachine(ConnectionSetup setup, Secured channel, String muxer, Multiplexer streams) {
        this(setup, above -> new PassThroughLayer(channel, muxer, above), () -> streams);
    }

    private ConnectionMachine(
            ConnectionSetup setup,
            Function<SecureLayer.Listener, SecureLayer> below,
            Supplier<? extends Multiplexer> muxers) {
        this.setup = setup;
        this.muxers = muxers;
        upgrade = below.apply(new UpgradeListener());
        streams = new StreamNegotiator(setup.supported(), this::defer);
    }

    private final class UpgradeListener implements SecureLayer.Listener {
        @Override
        public void ready(Secured channel, String muxer, Env<? super ConnectionOutput> env) {
            mux = muxers.get();
            if (upgrade.remoteAcceptsEarlyFin()) {
                allowEarlyFin();
            } else if (setup.dialer() && upgrade instanceof ConnectionUpgrade) {
                earlyStreams = EARLY_STREAMS_MAX;
            }
            env.out(new ConnectionOutput.Ready(channel, muxer));
            feedMuxer(new MuxInput.Begin(), env);
            feedMuxer(new MuxInput.Room(earlyRoom), env);
        }

        @Override
        public void up(ByteBuffer data, Env<? super ConnectionOutput> env) {
            feedMuxer(new MuxInput.FromBelow(data), env);
        }

        @Override
        public void end(Env<? super ConnectionOutput> env) {
            feedMuxer(new MuxInput.EndBelow(), env);
        }

        @Override
        public void fail(String code, String reason, Env<? super ConnectionOutput> env) {
            Multiplexer machine = mux;
            if (machine != null && machine.goneAway() && code.equals(TRUNCATED)) {
                // js-libp2p sends a yamux GoAway but no TLS close_notify, so no data was truncated.
                feedMuxer(new MuxInput.EndBelow(), env);
            } else {
                close(code, reason, env);
            }
        }
    }

    /** Returns the number of streams that are in use or being negotiated. */
    public int streams() {
        return streams.count();
    }

    @Override
    public long unarrivedBytes() {
        return mux == null ? 0 : mux.unarrivedBytes();
    }

    @Override
    public long waitingBytes() {
        return mux == null ? 0 : mux.waitingBytes();
    }

    @Override
    public long takenBytes() {
        return mux == null ? 0 : mux.takenBytes();
    }

    @Override
    public long undeliveredBytes() {
        return mux == null ? 0 : mux.undeliveredBytes() + mux.waitingBytes();
    }

    @Override
    public long refusedStreams() {
        return mux instanceof YamuxMachine yamux ? yamux.rejected(YamuxRejection.TOO_MANY_STREAMS) : 0;
    }

    @Override
    public long roomBytes() {
        return mux == null ? earlyRoom : mux.roomBytes();
    }

    @Override
    public void allowEarlyFin() {
        streams.allowEarlyFin();
    }

    @Override
    public void cork() {
        upgrade.cork();
    }

    @Override
    public void uncork(Env<? super ConnectionOutput> env) {
        upgrade.uncork(env);
    }

    @Override
    public long deadlineNs() {
        if (closed) {
            return Env.NEVER;
        }
        long next = Math.min(upgrade.deadlineNs(), streams.deadlineNs());
        return mux == null ? next : Math.min(next, mux.deadlineNs());
    }

    @Override
    public void handle(ConnectionInput input, Env<? super ConnectionOutput> env) {
        if (closed) {
            handleAfterClose(input, env);
            return;
        }
        switch (input) {
            case ConnectionInput.Begin() -> upgrade.begin(env);
            case ConnectionInput.FromBelow(ByteBuffer data) -> upgrade.fromBelow(new LayerInput.FromBelow(data), env);
            case ConnectionInput.EndBelow() -> upgrade.fromBelow(new LayerInput.EndBelow(), env);
            case ConnectionInput.Room(int bytes) -> room(bytes, env);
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
            case ConnectionInput.Tick() -> tick(env);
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

    private void room(int bytes, Env<? super ConnectionOutput> env) {
        if (mux == null) {
            earlyRoom = (int) Math.min(Integer.MAX_VALUE, (long) earlyRoom + bytes);
        } else {
            feedMuxer(new MuxInput.Room(bytes), env);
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

    private void tick(Env<? super ConnectionOutput> env) {
        upgrade.tick(env);
        streams.tick(env);
        if (mux != null && !closed) {
            feedMuxer(new MuxInput.Tick(), env);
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
            // The secure channel failed while the multiplexer was handling an input.
            return;
        }
        switch (output) {
            case MuxOutput.Down(ByteBuffer data) -> upgrade.down(data, env);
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

    private void close(String code, String reason, Env<? super ConnectionOutput> env) {
        if (!closed) {
            closed = true;
            deferred = null;
            streams.closed(env);
            upgrade.close(env, () -> env.out(new ConnectionOutput.Closed(code, reason)));
        }
    }
}
