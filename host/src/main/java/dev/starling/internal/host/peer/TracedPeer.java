package dev.starling.internal.host.peer;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.SpanRecord.Kind;
import dev.starling.core.TraceContext;
import dev.starling.core.Tracing;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.host.observe.PeerObservers;
import dev.starling.internal.host.problems.ProblemLog;
import dev.starling.internal.host.serving.DrainableHandler;
import dev.starling.internal.host.serving.InFlight;
import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.DrainReport;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Message;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PeerStatus;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A decorator that records a peer's dials and streams as spans. All stream tracing is in this layer, so a peer without
 * tracing pays nothing for it.
 */
final class TracedPeer implements InternalPeer {
    private final DefaultPeer peer;
    private final Tracing tracing;
    private final Map<String, StreamHandler> handlers = new ConcurrentHashMap<>();
    private final AtomicBoolean unwraps = new AtomicBoolean();

    private TracedPeer(DefaultPeer peer, Tracing tracing) {
        this.peer = peer;
        this.tracing = tracing;
    }

    static Peer of(DefaultPeer peer, Tracing tracing) {
        return new TracedPeer(peer, tracing);
    }

    @Override
    public PeerObservers observers() {
        return peer.observers();
    }

    @Override
    public InternalHost protocolHost() {
        return peer.protocolHost();
    }

    private Connection traced(Connection connection) {
        return new TracedConnection(connection, tracing, peer.label());
    }

    @Override
    public Subscription handleDrainable(String protocol, DrainableHandler drainable) {
        Subscription plain =
                peer.handleWithoutDrain(protocol, stream -> serve(named(stream, protocol), null, drainable));
        handlers.put(protocol, drainable);
        if (unwraps.compareAndSet(false, true)) {
            peer.handleWithoutDrain(TracedProtocol.ID, this::unwrap);
        }
        return drainable.subscription(() -> {
            handlers.remove(protocol, drainable);
            plain.close();
        });
    }

    /** The operation's spans become children of the caller's span, although it runs on another thread. */
    @Override
    public <T> Pending<T> supplyAsync(Supplier<? extends T> operation, Consumer<? super T> discard) {
        Objects.requireNonNull(operation, "operation");
        TraceContext parent = Traced.current();
        if (parent == null) {
            return peer.supplyAsync(operation, discard);
        }
        return peer.<T>supplyAsync(
                () -> Traced.begin(tracing, parent, peer.label(), "async", Kind.INTERNAL)
                        .<T>within(() -> operation.get()),
                discard);
    }

    @Override
    public ProblemLog problems() {
        return peer.problems();
    }

    @Override
    public Linger linger() {
        return peer.linger();
    }

    @Override
    public Optional<InFlight> inFlight() {
        return peer.inFlight();
    }

    /** Reads the trace context and the protocol id from a wrapped stream and calls that protocol's handler. */
    private void unwrap(Stream stream) throws Exception {
        TracedProtocol.Header head = TracedProtocol.read(stream);
        StreamHandler handler = handlers.get(head.protocol());
        if (handler == null) {
            stream.reset();
            return;
        }
        serve(named(stream, head.protocol()), head.context(), handler);
    }

    private Stream named(Stream stream, String protocol) {
        return new TracedStream(stream, traced(stream.connection()), protocol, null);
    }

    private void serve(Stream stream, @Nullable TraceContext parent, StreamHandler handler) throws Exception {
        // A stream without a trace context starts a new trace, which is sampled at this peer's own rate.
        TraceContext within = parent == null ? tracing.newTrace() : parent;
        Traced span = Traced.begin(tracing, within, peer.label(), stream.protocol(), Kind.SERVER)
                .attribute("remote", stream.connection().remote().toString());
        try {
            span.in(() -> {
                handler.serve(stream);
                return true;
            });
        } catch (Exception e) {
            span.fail(String.valueOf(e.getMessage()));
            throw e;
        } finally {
            span.end();
        }
    }

    private Connection dial(Supplier<Connection> connecting, List<Multiaddr> addresses) {
        List<Long> before = numbers();
        Traced span =
                Traced.begin(tracing, peer.label(), "dial", Kind.CLIENT).attribute("addresses", addresses.toString());
        Connection connection;
        try {
            connection = span.in(connecting::get);
        } catch (RuntimeException e) {
            span.fail(String.valueOf(e.getMessage()));
            span.end();
            throw e;
        }
        // A reused connection was not dialed, so it produces no span.
        if (!before.contains(connection.number())) {
            span.attribute("remote", connection.remote().toString())
                    .attribute("security", connection.security())
                    .attribute("muxer", connection.muxer())
                    .end();
        } else {
            tracing.spanEnded(span);
        }
        return traced(connection);
    }

    private List<Long> numbers() {
        return peer.connections().stream().map(Connection::number).toList();
    }

    @Override
    public Connection connect(List<Multiaddr> addresses, Duration timeout) {
        return dial(() -> peer.connect(addresses, timeout), addresses);
    }

    @Override
    public Connection dialNewConnection(List<Multiaddr> addresses, Duration timeout) {
        return dial(() -> peer.dialNewConnection(addresses, timeout), addresses);
    }

    @Override
    public Stream open(PeerId remote, String... protocols) {
        Optional<Connection> known = peer.connections().stream()
                .filter(connection -> connection.remote().equals(remote))
                .findFirst();
        if (known.isPresent()) {
            return traced(known.get()).open(protocols);
        }
        Traced span = Traced.begin(tracing, peer.label(), "dial and open", Kind.CLIENT)
                .attribute("remote", remote.toString());
        return span.within(() -> peer.open(remote, protocols));
    }

    @Override
    public boolean awaitReachable(Duration timeout) {
        return peer.awaitReachable(timeout);
    }

    @Override
    public List<Connection> connections() {
        return peer.connections().stream().map(this::traced).toList();
    }

    @Override
    public Identity identity() {
        return peer.identity();
    }

    @Override
    public Bytes srpId() {
        return peer.srpId();
    }

    @Override
    public String label() {
        return peer.label();
    }

    @Override
    public Endpoint srpEndpoint() {
        return peer.srpEndpoint();
    }

    @Override
    public Pending<Reachability> natDetection() {
        return peer.natDetection();
    }

    @Override
    public void addSrpBootstrap(Endpoint endpoint) {
        peer.addSrpBootstrap(endpoint);
    }

    @Override
    public PeerGroup joinGroup(GroupKeys keys) {
        return peer.joinGroup(keys);
    }

    @Override
    public Subscription onGroupMessage(Consumer<Message> handler) {
        Objects.requireNonNull(handler, "handler");
        return peer.onGroupMessage(handler);
    }

    @Override
    public List<Multiaddr> addresses() {
        return peer.addresses();
    }

    @Override
    public Subscription onConnection(Consumer<ConnectionEvent> listener) {
        Objects.requireNonNull(listener, "listener");
        return peer.onConnection(listener);
    }

    @Override
    public void ban(PeerId remote, Duration duration) {
        peer.ban(remote, duration);
    }

    @Override
    public void tag(PeerId remote, String name, int value, boolean protect) {
        peer.tag(remote, name, value, protect);
    }

    @Override
    public PeerStatus status() {
        return peer.status();
    }

    @Override
    public Optional<PeerStatus.Link> srpLink(Bytes peerId) {
        return peer.srpLink(peerId);
    }

    @Override
    public boolean awaitSrpLinks(int count, Duration timeout) {
        return peer.awaitSrpLinks(count, timeout);
    }

    @Override
    public DrainReport drain(Duration timeout) {
        return peer.drain(timeout);
    }

    @Override
    public boolean isDraining() {
        return peer.isDraining();
    }

    @Override
    public boolean isClosed() {
        return peer.isClosed();
    }

    @Override
    public void close() {
        peer.close();
    }

    @Override
    public String toString() {
        return peer.toString();
    }

    @Override
    public List<Endpoint> groupBootstrap() {
        return peer.groupBootstrap();
    }
}
