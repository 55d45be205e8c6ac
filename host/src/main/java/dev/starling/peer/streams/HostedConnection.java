package dev.starling.peer.streams;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.identify.IdentifyMessage;
import dev.starling.identity.PublicKey;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.RelayLimit;
import dev.starling.peer.Stream;
import dev.starling.peer.link.Link;
import dev.starling.peer.link.LinkHandler;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.LoopEnv;
import dev.starling.peer.link.SecuredLink;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.Ration;
import dev.starling.peer.protocol.StreamLink;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peer.protocol.Traffic;
import dev.starling.peer.streams.WantedStreams.Wanted;
import dev.starling.peer.streams.buffer.Backlog;
import dev.starling.peer.streams.share.Shares;
import dev.starling.resources.ConnectionScope;
import dev.starling.resources.Refusal;
import dev.starling.secure.Secured;
import dev.starling.swarm.ConnectionInput;
import dev.starling.swarm.ConnectionMachine;
import dev.starling.swarm.ConnectionOutput;
import dev.starling.swarm.ConnectionSetup;
import dev.starling.swarm.ConnectionStack;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A libp2p connection, which drives a connection state machine on a link. It runs on the link's event loop, but the
 * methods of {@link Connection} may be called from any thread. It reports its lifecycle to the host through
 * {@link ConnectionFate}, on the link's event loop.
 */
final class HostedConnection implements HostConnection, LinkHandler {
    private final StreamHost host;
    private final long number;
    private final Link link;
    private final boolean outbound;
    /** Cached because it is frequently queried for all connections. */
    private final boolean relayed;

    private final ConnectionFate fate;
    private final ConnectionStack machine;
    private final LoopEnv<ConnectionOutput> env;
    private final Alarm alarm;
    private final Outflow outflow;
    private final Departure departure;
    /** The inputs that wait until the machine has finished the current one. */
    private final Backlog<ConnectionInput> later = new Backlog<>();

    private final ConnectionStreams streams;
    private final SelfTold selfTold;
    private final OtherSide other;
    private final @Nullable Ration ration;
    private volatile @Nullable Secured secured;
    private volatile String muxer = "";

    private volatile boolean open = true;
    private volatile boolean over;
    private final AtomicBoolean useTold = new AtomicBoolean();
    private boolean handling;
    private boolean inBatch;
    private boolean flushAsked;
    private @Nullable String closeCode;
    private String closeReason = "";
    /** Whether the link has closed. Inputs that arrive later from other loops are ignored. */
    private boolean gone;

    HostedConnection(StreamHost host, long number, Link link, ConnectionSetup setup, ConnectionFate fate) {
        this.host = host;
        this.number = number;
        this.link = link;
        this.fate = fate;
        outbound = setup.dialer();
        relayed = link.remoteAddress().has(MultiaddrProtocol.P2P_CIRCUIT);
        outflow = new Outflow(link);
        ConnectionSetup own = new ConnectionSetup(
                setup.dialer(), setup.security(), setup.supported(), setup.yamux(), setup.upgradeNs());
        streams = new ConnectionStreams(this, later::add, () -> fate.used(this));
        machine = link instanceof SecuredLink secure
                ? secure.connection(own)
                : new ConnectionMachine(own, streams.shares);
        departure = new Departure(this, machine, streams.users);
        env = new LoopEnv<>(link.loop(), this::out);
        alarm = new Alarm(link.loop(), machine::deadlineNs, () -> give(new ConnectionInput.Tick()));
        other = new OtherSide(host.waitPoint());
        selfTold = new SelfTold(host.selfVersion());
        ration = link instanceof StreamLink<?> carried ? carried.ration() : null;
        // Suspend reading until the upgrade begins.
        link.reading(false);
    }

    @Override
    public LinkLoop loop() {
        return link.loop();
    }

    StreamHost host() {
        return host;
    }

    // ---- the link's loop ----

    /** Starts the security and multiplexer upgrade. */
    void begin(ConnectionScope scope) {
        streams.shares.begin(scope);
        give(new ConnectionInput.Begin());
        give(new ConnectionInput.Room(Outflow.UNSENT_BYTES_MAX));
        link.reading(true);
    }

    /** Passes an input to the machine, or queues it if the machine is busy. */
    void give(ConnectionInput input) {
        if (gone) {
            return;
        }
        if (input instanceof ConnectionInput.Finish(long stream)) {
            departure.finishes(stream);
        }
        if (handling) {
            later.add(input);
            return;
        }
        outflow.given(input);
        handling = true;
        try {
            for (ConnectionInput next = input; next != null; next = later.poll()) {
                machine.handle(next, env.now());
            }
        } finally {
            handling = false;
        }
        departure.look();
        alarm.look();
        flushSoon();
    }

    void forget(long stream) {
        streams.forget(stream);
    }

    /** Schedules one flush for everything written in this iteration of the event loop. */
    void flushSoon() {
        if (!inBatch && !flushAsked) {
            flushAsked = true;
            loop().execute(this::flush);
        }
    }

    private void flush() {
        flushAsked = false;
        outflow.flush();
        alarm.look(); // A link with its own multiplexing learns only during the flush that some data has to wait.
    }

    @Override
    public void received(ByteBuffer data) {
        inBatch = true;
        traffic().heard();
        give(new ConnectionInput.FromBelow(data));
    }

    @Override
    public void pause() {
        inBatch = false;
        streams.tellReaders();
        flush();
    }

    /** Wakes a stream's readers after the link has delivered its current batch of data. */
    void tellAtPause(HostedStream stream) {
        streams.tellLater(stream);
        if (!inBatch) {
            loop().execute(streams::tellReaders);
        }
    }

    @Override
    public void sent(int bytes) {
        outflow.sent(bytes);
        int room = outflow.moreRoom(machine.roomBytes());
        if (room > 0) {
            give(new ConnectionInput.Room(room));
        }
        outflow.finishIfSent();
    }

    @Override
    public void ended() {
        give(new ConnectionInput.EndBelow());
    }

    @Override
    public void closed(String code, String reason) {
        outflow.closed();
        over(code, reason);
        gone = true;
        alarm.stop();
        departure.closed();
        fate.gone(this);
    }

    private void out(ConnectionOutput output) {
        switch (output) {
            case ConnectionOutput.Down(ByteBuffer data) -> outflow.write(data);
            case ConnectionOutput.Ready(Secured channel, String id) -> {
                secured = channel;
                muxer = id;
                Optional<Refusal> refusal = streams.shares.proven(channel.remoteId());
                if (refusal.isPresent()) {
                    abort(Shares.CODE, refusal.get().reason());
                } else {
                    fate.secured(this);
                    // From then on, new requests get another connection. This one stays open because hole punching uses
                    // it.
                    limit().ifPresent(limit -> limit.nearlyReached().onValue(words -> fate.closing(this)));
                }
            }
            case ConnectionOutput.Opened(long token, long stream, String protocol) ->
                streams.opened(token, stream, protocol);
            case ConnectionOutput.Refused(long token, String code, String reason) ->
                streams.refused(token, code, reason);
            case ConnectionOutput.Accepted(long stream, String protocol) -> streams.accepted(stream, protocol);
            case ConnectionOutput.Data(long stream, ByteBuffer data) -> {
                traffic().heard();
                streams.data(stream, data);
            }
            case ConnectionOutput.Finished(long stream) -> streams.use(stream, StreamUser::finished);
            case ConnectionOutput.WasReset(long stream, String code) ->
                streams.use(stream, user -> user.wasReset(code));
            case ConnectionOutput.Writable(long stream, int bytes) -> streams.use(stream, user -> user.writable(bytes));
            case ConnectionOutput.Gone(long stream) -> {
                streams.use(stream, StreamUser::gone);
                streams.forget(stream);
            }
            case ConnectionOutput.Pong unused -> {}
            case ConnectionOutput.GoneAway() -> passOver();
            case ConnectionOutput.Closed(String code, String reason) -> {
                fate.leaving(this);
                over(code, reason);
                outflow.finish();
                flushSoon();
            }
        }
    }

    /**
     * Excludes this connection from new connection requests, while its streams continue. May be called from any thread.
     */
    private void passOver() {
        open = false;
        fate.closing(this);
    }

    /**
     * Accounts for an application's write before it happens. May be called from any thread.
     *
     * @throws PeerException if the write would exceed the relay's limit
     */
    void writes(int bytes) {
        traffic().used();
        if (ration != null) {
            ration.take(bytes);
        }
    }

    private void over(String code, String why) {
        if (closeCode != null) {
            return;
        }
        String reason = ration != null && ration.isLimited() ? why + "; " + ration.text() : why;
        long lost = machine.undeliveredBytes() + streams.users.waitingBytes();
        closeCode = code;
        closeReason = lost == 0 ? reason : reason + "; " + lost + " bytes that were written have not been delivered";
        over = true;
        open = false;
        streams.over(code, closeReason);
        other.silent(PeerException.Code.CLOSED, "the connection is closed: " + closeReason);
        host.undelivered(lost);
        fate.over(this, code, closeReason);
    }

    /** Starts the graceful close and refuses new streams. Runs on the link's event loop. */
    private void leave() {
        if (!departure.begun() && closeCode == null) {
            open = false;
            streams.refuseWanted("the connection is being closed");
            departure.begin();
        }
    }

    /**
     * Closes all open streams after their written data, and then the connection, because the peer is closing. May be
     * called from any thread.
     */
    void end() {
        loop().execute(() -> {
            streams.users.applications().forEach(HostedStream::end);
            leave();
        });
    }

    /** Wakes all blocked readers because the peer is about to close. May be called from any thread. */
    void stopWaiting() {
        loop().execute(() -> streams.users.applications().forEach(HostedStream::stopWaiting));
    }

    @Override
    public Traffic traffic() {
        return outflow.traffic;
    }

    @Override
    public void abort(String code, String reason) {
        over(code, reason);
        link.abort();
    }

    @Override
    public OpenedStream open(List<String> protocols, StreamUse<?> use) {
        LayerStream<?> stream = new LayerStream<>(this, use);
        if (gone || departure.begun() || closeCode != null) {
            stream.lost("closed", "the connection is closed: " + closeReason);
            return stream;
        }
        Refusal refusal = streams.ask(protocols, scope -> new Wanted.Layered(stream, scope));
        if (refusal != null) {
            stream.lost(Shares.CODE, refusal.reason());
        }
        return stream;
    }

    /** Records an identify message from the remote peer, either the first one or a push. */
    void told(IdentifyMessage message, boolean recordVerified, boolean pushed) {
        host.identified(this, other.told(message, recordVerified, pushed), pushed);
    }

    void notTold(String code, String reason) {
        other.silent(
                PeerException.Code.PROTOCOL, remote() + " did not send an identify message (" + code + "): " + reason);
    }

    SelfTold selfTold() {
        return selfTold;
    }

    Secured channel() {
        Secured channel = secured;
        if (channel == null) {
            throw new IllegalStateException("connection " + number + " is not secure yet");
        }
        return channel;
    }

    /**
     * Returns whether the connection has ended. A stale result on the host's event loop is harmless, because
     * {@link ConnectionFate#over} follows.
     */
    boolean isOver() {
        return over;
    }

    /**
     * Returns whether the host must be asked to read {@link #use()}. This is false while an earlier request is still
     * pending.
     */
    boolean toldOfUse() {
        return useTold.compareAndSet(false, true);
    }

    Departure departure() {
        return departure;
    }

    /** Returns the number of streams in use, and clears the pending request. */
    int use() {
        useTold.set(false);
        return streams.count();
    }

    @Override
    public boolean speaks(String protocol) {
        return other.speaks(protocol);
    }

    // ---- any thread ----

    @Override
    public long number() {
        return number;
    }

    /** Returns the remote peer's authenticated public key. */
    PublicKey remoteKey() {
        return Objects.requireNonNull(secured).remoteKey();
    }

    @Override
    public PeerId remote() {
        return channel().remoteId();
    }

    @Override
    public Multiaddr remoteAddress() {
        return link.remoteAddress();
    }

    @Override
    public Multiaddr localAddress() {
        return link.localAddress();
    }

    @Override
    public boolean relayed() {
        return relayed;
    }

    @Override
    public boolean outbound() {
        return outbound;
    }

    @Override
    public Optional<RelayLimit> limit() {
        return ration != null && ration.isLimited() ? Optional.of(ration) : Optional.empty();
    }

    @Override
    public String security() {
        return channel().protocol();
    }

    @Override
    public String muxer() {
        return muxer;
    }

    @Override
    public boolean earlyMuxer() {
        return channel().muxer().isPresent();
    }

    @Override
    public Stream open(String... protocols) {
        return open(host.openTimeout(), protocols);
    }

    @Override
    public Stream open(Duration timeout, String... protocols) {
        List<String> list = List.of(protocols);
        if (list.isEmpty()) {
            throw new PeerException(PeerException.Code.PROTOCOL, "name at least one protocol, such as /echo/1.0.0");
        }
        HostedConnection direct = host.insteadOf(this);
        if (direct != null) {
            return direct.open(timeout, protocols);
        }
        Pending<HostedStream> pending = new Pending<>(host.waitPoint());
        loop().execute(() -> {
            if (closeCode != null || departure.begun()) {
                pending.fail(new PeerException(
                        PeerException.Code.CLOSED,
                        "the connection with " + remote()
                                + (closeCode == null ? " is being closed" : " is closed: " + closeReason)));
                return;
            }
            Refusal refusal = streams.ask(list, scope -> new Wanted.App(pending, scope));
            if (refusal != null) {
                pending.fail(new PeerException(PeerException.Code.BUSY, refusal.reason()));
            }
        });
        return WantedStreams.await(pending, list, timeout);
    }

    @Override
    public Pending<Identified> identified() {
        return other.latest();
    }

    @Override
    public Duration ping(Duration timeout) {
        return host.protocols().joined(Pinger.class).orElseThrow().ping(this, timeout);
    }

    @Override
    public int streams() {
        return streams.count();
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public void close() {
        passOver();
        loop().execute(this::leave);
    }

    @Override
    public String toString() {
        Secured channel = secured;
        return "Connection[" + number + (outbound ? " to " : " from ") + link.remoteAddress()
                + (channel == null ? "" : "/p2p/" + channel.remoteId()) + "]";
    }
}
