package dev.starling.internal.host.libp2p;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.driver.DeadlineTimer;
import dev.starling.internal.host.driver.LazyQueue;
import dev.starling.internal.host.flow.DatagramFrames;
import dev.starling.internal.host.libp2p.PendingStreamOpens.OpenRequest;
import dev.starling.internal.host.libp2p.identify.IdentifyPushState;
import dev.starling.internal.host.libp2p.identify.RemoteIdentifyState;
import dev.starling.internal.host.libp2p.resources.ConnectionResources;
import dev.starling.internal.host.libp2p.stream.SendBuffer;
import dev.starling.internal.host.protocol.Traffic;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.host.transport.CircuitQuota;
import dev.starling.internal.host.transport.ConnectionProgress;
import dev.starling.internal.host.transport.TransportConnection;
import dev.starling.internal.libp2p.resources.ConnectionScope;
import dev.starling.internal.libp2p.resources.Refusal;
import dev.starling.internal.libp2p.resources.StreamScope;
import dev.starling.internal.libp2p.security.Secured;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.ConnectionOutput;
import dev.starling.internal.libp2p.swarm.ConnectionSetup;
import dev.starling.internal.libp2p.swarm.MultiplexedStreams;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.RelayLimit;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A libp2p connection, which joins the streams of a {@link TransportConnection} to their users. It runs on the transport's event loop, but
 * the methods of {@link Connection} may be called from any thread. It reports its lifecycle to the host through {@link
 * ConnectionLifecycleListener}, on that loop.
 */
final class HostedConnection implements InternalConnection, TransportConnection.Owner {
    private final Libp2pHost host;
    private final long number;
    private final TransportConnection transport;
    private final boolean outbound;
    /** Cached because it is frequently queried for all connections. */
    private final boolean relayed;

    private final ConnectionLifecycleListener lifecycle;
    private final MultiplexedStreams multiplexed;
    private final DeadlineTimer deadlineTimer;
    private final Traffic traffic;
    private final ConnectionProgress progress;
    private final GracefulClose gracefulClose;
    /** The inputs that wait until the machine has finished the current one. */
    private final LazyQueue<ConnectionInput> later = new LazyQueue<>();
    /** The chunks that hold the data of the writes in {@link #later}. */
    private final LazyQueue<SendBuffer.Chunk> laterChunks = new LazyQueue<>();

    private final AdmissionQueue admission = new AdmissionQueue();
    final ConnectionStreams streams;
    final Handover handover = new Handover(this);
    private final IdentifyPushState pushState;
    private final RemoteIdentifyState remoteIdentify;
    private final @Nullable CircuitQuota quota;
    private volatile @Nullable Secured secured;
    private volatile String muxer = "";

    volatile boolean open = true;
    private volatile boolean over;
    /** The total of the data written to streams. Only the event loop writes it. */
    private volatile long writtenBytes;

    private boolean sentAll;
    private boolean handling;
    private boolean inBatch;
    private boolean flushAsked;
    private @Nullable String closeCode;
    private String closeState = "being closed";
    /** Whether the transport has closed. Inputs that arrive later from other loops are ignored. */
    private boolean linkClosed;

    HostedConnection(
            Libp2pHost host,
            long number,
            TransportConnection transport,
            ConnectionSetup setup,
            ConnectionLifecycleListener lifecycle) {
        this.host = host;
        this.number = number;
        this.transport = transport;
        this.lifecycle = lifecycle;
        outbound = setup.dialer();
        relayed = transport.remoteAddress().has(MultiaddrProtocol.P2P_CIRCUIT);
        traffic = new Traffic(transport.loop());
        DatagramFrames frames = transport.datagramFrames();
        if (frames != null) {
            frames.countDrops(host::count);
        }
        streams = new ConnectionStreams(this, later::add, () -> lifecycle.usageChanged(this));
        multiplexed = transport.attach(host.protocols().restrict(setup, this::remote), streams.resources);
        progress = new ConnectionProgress(
                transport.loop(), multiplexed, transport.acknowledges(), transport::backlogBytes);
        gracefulClose = new GracefulClose(this, multiplexed, streams.listeners);
        deadlineTimer =
                new DeadlineTimer(transport.loop(), transport::deadlineNs, () -> feed(new ConnectionInput.Tick()));
        remoteIdentify = new RemoteIdentifyState(host.waitPoint());
        pushState = new IdentifyPushState(host.selfVersion());
        quota = transport.quota();
    }

    @Override
    public LinkLoop loop() {
        return transport.loop();
    }

    @Override
    public SortedMap<String, Long> counters() {
        return transport.counters();
    }

    @Override
    public @Nullable DatagramFrames datagramFrames() {
        DatagramFrames frames = transport.datagramFrames();
        return frames != null && frames.isNegotiated() ? frames : null;
    }

    @Override
    public void afterEarlierWrites(Pending<Boolean> passed) {
        loop().execute(() -> gracefulClose.afterEarlierWrites(passed));
    }

    @Override
    public long streamBytes() {
        return writtenBytes + progress.receivedBytes();
    }

    Libp2pHost host() {
        return host;
    }

    // ---- the connection's loop ----

    /** Starts the handshake, or takes the result of the transport's own. */
    void begin(ConnectionScope scope) {
        streams.resources.begin(scope);
        transport.start();
    }

    /** Lets the remote peer's streams reach their handlers, after a task on this loop. May be called from any thread. */
    void admit(Runnable first) {
        admission.admit();
        loop().execute(() -> {
            first.run();
            List<ConnectionOutput> early = admission.take();
            if (!early.isEmpty() && !over) {
                handling = true; // The handlers' inputs wait, so that newer outputs do not overtake these.
                try {
                    early.forEach(this::out);
                } finally {
                    handling = false;
                }
                feed(new ConnectionInput.Tick());
            }
            admission.runDeferredClose();
        });
    }

    /** Passes an input to the transport, or queues it behind the one that is being handled. */
    @Override
    public void feed(ConnectionInput input) {
        if (linkClosed) {
            return;
        }
        if (input instanceof ConnectionInput.Finish(long stream)) {
            gracefulClose.finishes(stream);
        }
        if (handling) {
            later.add(input);
            return;
        }
        recordActivity(input);
        handling = true;
        try {
            for (ConnectionInput next = input; next != null; next = later.poll()) {
                host.observers().connectionInput(this, next);
                transport.handle(next);
            }
        } finally {
            handling = false;
        }
        for (SendBuffer.Chunk chunk = laterChunks.poll(); chunk != null; chunk = laterChunks.poll()) {
            chunk.release();
        }
        gracefulClose.advance();
        deadlineTimer.update();
        flushSoon();
    }

    /** Feeds a write of the chunk, and releases the chunk when the transport has consumed it. */
    void write(long stream, SendBuffer.Chunk chunk) {
        feed(chunk.to(stream));
        if (handling) {
            laterChunks.add(chunk);
        } else {
            chunk.release();
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the event loop writes the count.
    private void recordActivity(ConnectionInput input) {
        if (input instanceof ConnectionInput.Write write && !streams.listeners.isBackground(write.stream())) {
            int bytes = write.data().remaining();
            traffic.recordWrite(bytes);
            writtenBytes += bytes;
            progress.onWritten(bytes);
        } else if (input instanceof ConnectionInput.Open) {
            traffic.recordWrite(0);
        }
    }

    /** Returns whether the connection has ended without discarding written data. */
    boolean sentAll() {
        return sentAll;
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
        transport.flush();
        // A transport with its own streams learns only during the flush that some data has to wait.
        deadlineTimer.update();
    }

    @Override
    public void feedInBatch(ConnectionInput input, boolean heard) {
        if (heard) {
            traffic.recordReceive();
        }
        inBatch = true;
        feed(input);
    }

    @Override
    public void batchEnded() {
        inBatch = false;
        streams.reportRefusals(transport.refusedStreams());
        streams.wakeReaders();
        flush();
    }

    /** Wakes a stream's readers after the transport has delivered its current batch of data. */
    void wakeAfterBatch(HostedStream stream) {
        streams.wakeLater(stream);
        if (!inBatch) {
            loop().execute(streams::wakeReaders);
        }
    }

    @Override
    public void closed(String code, String reason) {
        if (!over && admission.defersClose(() -> closed(code, reason))) {
            linkClosed = true;
            return;
        }
        traffic.end();
        terminate(code, reason);
        linkClosed = true;
        deadlineTimer.stop();
        gracefulClose.closed();
        lifecycle.linkClosed(this);
    }

    @Override
    public void out(ConnectionOutput output) {
        if (admission.holds(output) || streams.isReplacedByFault(output)) {
            return;
        }
        host.observers().connectionOutput(this, output);
        switch (output) {
            case ConnectionOutput.Down unused ->
                throw new IllegalStateException("the transport has not taken its bytes");
            case ConnectionOutput.Ready(Secured channel, String id) -> {
                secured = channel;
                muxer = id;
                Optional<Refusal> refusal = streams.resources.attributeToPeer(channel.remoteId());
                if (refusal.isPresent()) {
                    abort(ConnectionResources.CODE, refusal.get().reason());
                } else {
                    lifecycle.secured(this);
                    // From then on, new requests get another connection. This one stays open because hole punching uses
                    // it.
                    relayLimit().ifPresent(limit -> limit.nearlyReached().onValue(message -> lifecycle.closing(this)));
                }
            }
            case ConnectionOutput.Opened(long token, long stream, String protocol) ->
                streams.opened(token, stream, protocol);
            case ConnectionOutput.Refused(long token, String code, String reason) -> {
                if (open && CloseCode.CLOSED.is(code)) {
                    markClosing(); // The machine refuses its pending opens before it reports its own end.
                }
                streams.refused(token, code, reason);
            }
            case ConnectionOutput.Accepted(long stream, String protocol) -> streams.accepted(stream, protocol);
            case ConnectionOutput.Data(long stream, ByteBuffer data) -> {
                activityMonitor().recordReceive();
                streams.data(stream, data);
            }
            case ConnectionOutput.Finished(long stream) -> streams.use(stream, StreamListener::finished);
            case ConnectionOutput.WasReset(long stream, String code) ->
                streams.use(stream, user -> user.wasReset(code));
            case ConnectionOutput.Writable(long stream, int bytes) -> streams.use(stream, user -> user.writable(bytes));
            case ConnectionOutput.Gone(long stream) -> {
                streams.use(stream, StreamListener::released);
                streams.forget(stream);
            }
            case ConnectionOutput.Pong unused -> {}
            case ConnectionOutput.GoneAway() -> markClosing();
            case ConnectionOutput.Closed(String code, String reason) -> {
                lifecycle.draining(this);
                terminate(code, reason);
                transport.finish();
                flushSoon();
            }
        }
    }

    /** Excludes this connection from new connection requests, while its streams continue. May be called from any thread. */
    private void markClosing() {
        open = false;
        lifecycle.closing(this);
    }

    @Override
    public void beforeWrite(int bytes) {
        activityMonitor().recordApplicationWrite();
        if (quota != null) {
            quota.take(bytes);
        }
    }

    private void terminate(String code, String why) {
        if (closeCode != null) {
            return;
        }
        String reason = quota != null && quota.isLimited() ? why + "; " + quota.text() : why;
        long lost = multiplexed.undeliveredBytes() + streams.listeners.waitingBytes();
        sentAll = lost == 0;
        closeCode = code;
        String closeReason =
                lost == 0 ? reason : reason + "; " + lost + " bytes that were written have not been delivered";
        closeState = "closed: " + closeReason;
        over = true;
        progress.onEnded(code);
        // An application whose stream fails may connect again at once, and must not get this connection.
        markClosing();
        host.observers().connectionEnded(this, code, closeReason);
        streams.connectionClosed(code, closeReason);
        remoteIdentify.failIfMissing(PeerException.Code.CLOSED, "the connection is " + closeState);
        host.undelivered(lost);
        lifecycle.ended(this, code, closeReason);
    }

    /** Starts the graceful close and refuses new streams. Runs on the connection's event loop. */
    private void beginGracefulClose() {
        if (!gracefulClose.begun() && closeCode == null) {
            open = false;
            streams.failPendingOpens("the connection is being closed");
            gracefulClose.begin();
        }
    }

    /** Closes all streams after their written data, and then the connection, because the peer is closing. May be called from any thread. */
    void end() {
        loop().execute(() -> {
            streams.listeners.applications().forEach(StreamListener::end);
            beginGracefulClose();
        });
    }

    /** Wakes all blocked readers because the peer is about to close. May be called from any thread. */
    void interruptReaders() {
        loop().execute(() -> streams.listeners.applications().forEach(StreamListener::interruptReaders));
    }

    @Override
    public Traffic activityMonitor() {
        return traffic;
    }

    @Override
    public void abort(String code, String reason) {
        terminate(code, reason);
        transport.abort();
        admission.runDeferredClose();
    }

    @Override
    public OpenedStream open(List<String> protocols, StreamUse<?> use) {
        MachineStream<?> stream = new MachineStream<>(this, use);
        if (linkClosed || gracefulClose.begun() || closeCode != null) {
            stream.connectionLost("closed", "the connection is " + closeState);
            return stream;
        }
        Refusal refusal = streams.requestOpen(protocols, scope -> new OpenRequest.ForProtocol(stream, scope));
        if (refusal != null) {
            stream.connectionLost(ConnectionResources.CODE, refusal.reason());
        }
        return stream;
    }

    /** Returns why an application can open no stream, or null if it can. */
    private @Nullable PeerException closedException() {
        if (closeCode == null && !gracefulClose.begun()) {
            return null;
        }
        return new PeerException(PeerException.Code.CLOSED, "the connection with " + remote() + " is " + closeState);
    }

    /** Records an identify message from the remote peer, either the first one or a push. */
    void onIdentify(IdentifyMessage message, boolean recordVerified, boolean pushed) {
        host.identified(this, remoteIdentify.update(message, recordVerified, pushed), pushed);
        if (StarlingPeers.isStarling(this)) {
            multiplexed.allowEarlyFin();
        }
    }

    void onIdentifyFailed(String code, String reason) {
        host.identifyFailed(this);
        remoteIdentify.failIfMissing(
                PeerException.Code.PROTOCOL, remote() + " did not send an identify message (" + code + "): " + reason);
    }

    IdentifyPushState pushState() {
        return pushState;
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
     * {@link ConnectionLifecycleListener#ended} follows.
     */
    boolean hasEnded() {
        return over;
    }

    GracefulClose gracefulClose() {
        return gracefulClose;
    }

    @Override
    public boolean supportsProtocol(String protocol) {
        return remoteIdentify.speaks(protocol);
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
        return transport.remoteAddress();
    }

    @Override
    public Multiaddr localAddress() {
        return transport.localAddress();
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
    public Optional<RelayLimit> relayLimit() {
        return limitedQuota().map(Function.identity());
    }

    @Override
    public Optional<CircuitQuota> limitedQuota() {
        return quota != null && quota.isLimited() ? Optional.of(quota) : Optional.empty();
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
        return openBlocking(List.of(protocols), timeout);
    }

    /**
     * Blocks the application's thread until a stream is open. The request is repeated if its negotiation times out before
     * the caller does.
     */
    private Stream openBlocking(List<String> protocols, Duration timeout) {
        if (protocols.isEmpty()) {
            throw new PeerException(PeerException.Code.PROTOCOL, "name at least one protocol, such as /echo/1.0.0");
        }
        long startNs = loop().nowNs();
        Duration remaining = timeout;
        while (true) {
            HostedConnection connection = host.forNewStreams(this);
            try {
                HostedStream stream = awaitOpen(connection.submit(protocols), protocols, remaining, timeout);
                return host.inFlight().claim(stream);
            } catch (PeerException e) {
                remaining = timeout.minusNanos(loop().nowNs() - startNs);
                boolean replaced = e.code() == PeerException.Code.CLOSED
                        && !connection.successor().equals(connection)
                        && !host.forNewStreams(this).equals(connection);
                if (!(replaced || e.code() == PeerException.Code.TIMEOUT) || !remaining.isPositive()) {
                    throw e;
                }
            }
        }
    }

    @Override
    public Stream sendRequest(String protocol, byte[] request) {
        HostedConnection connection = host.forNewStreams(this);
        connection.beforeWrite(request.length);
        HostedStream stream = new HostedStream(connection, protocol, true);
        stream.writeRequest(request);
        host.inFlight().opened(stream, stream.outgoing());
        submitRequest(stream, request.length, Thread.currentThread());
        return host.inFlight().claim(stream);
    }

    /** Opens the stream of a request. If its connection is replaced first, nothing has been sent, so the request moves. */
    private static void submitRequest(HostedStream stream, int bytes, Thread opener) {
        HostedConnection connection = stream.connection();
        Consumer<PeerException> failed = cause -> {
            HostedConnection next = connection.successor();
            try {
                if (cause.code() == PeerException.Code.CLOSED && !next.equals(connection) && stream.moveTo(next)) {
                    next.beforeWrite(bytes);
                    submitRequest(stream, bytes, opener);
                } else {
                    stream.failToOpen(cause);
                }
            } catch (PeerException overLimit) {
                stream.failToOpen(overLimit);
            }
        };
        connection.submit(
                List.of(stream.protocol()), scope -> new OpenRequest.ForRequest(stream, opener, scope, failed), failed);
    }

    private Pending<HostedStream> submit(List<String> protocols) {
        Pending<HostedStream> pending = new DefaultPending<>(host.waitPoint());
        Thread opener = Thread.currentThread();
        submit(protocols, scope -> new OpenRequest.ForApplication(pending, opener, scope), pending::fail);
        return pending;
    }

    private void submit(
            List<String> protocols, Function<StreamScope, OpenRequest> request, Consumer<PeerException> failed) {
        loop().execute(() -> {
            PeerException closed = closedException();
            if (closed != null) {
                failed.accept(closed);
                return;
            }
            Refusal refusal = streams.requestOpen(protocols, request);
            if (refusal != null) {
                failed.accept(new PeerException(PeerException.Code.BUSY, refusal.reason()));
            }
        });
    }

    /** Waits for one request. A stream that opens after the timeout is reset. */
    private static HostedStream awaitOpen(
            Pending<HostedStream> pending, List<String> protocols, Duration remaining, Duration timeout) {
        try {
            Optional<HostedStream> stream = pending.await(remaining);
            if (stream.isPresent()) {
                return stream.get();
            }
            PeerException timedOut = StreamExceptions.notOpened(protocols, timeout);
            pending.fail(timedOut);
            // The stream may have opened at this very moment.
            return pending.await(Duration.ZERO).orElseThrow(() -> timedOut);
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.INTERRUPTED && !pending.fail(e)) {
                pending.onValue(HostedStream::reset);
            }
            throw e;
        }
    }

    @Override
    public Pending<Identified> identified() {
        return remoteIdentify.latest();
    }

    @Override
    public Duration ping(Duration timeout) {
        return host.protocols().joined(PingService.class).orElseThrow().ping(open ? this : successor(), timeout);
    }

    @Override
    public int streamCount() {
        return streams.count();
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public void close() {
        handover.onClose();
        markClosing();
        loop().execute(this::beginGracefulClose);
    }

    @Override
    public ConnectionProgress progress() {
        return progress;
    }

    @Override
    public void setSuperseded(boolean value) {
        handover.setSuperseded(value);
        lifecycle.usageChanged(this);
    }

    @Override
    public HostedConnection successor() {
        return handover.isReplaceable() ? host.forNewStreams(this) : this;
    }

    @Override
    public String toString() {
        Secured channel = secured;
        return "Connection[" + number + (outbound ? " to " : " from ") + transport.remoteAddress()
                + (channel == null ? "" : "/p2p/" + channel.remoteId()) + "]";
    }
}
