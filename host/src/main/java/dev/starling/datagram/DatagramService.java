package dev.starling.datagram;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.liveness.Liveness;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.datagram.DatagramDrop;
import dev.starling.internal.libp2p.datagram.FlowCodec;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Joins one socket to the host, and holds a {@link Route} for each of its peers. This class is thread-safe. */
final class DatagramService implements HostProtocol {
    private static final int PEERS_MAX = 2048;

    final ProtocolHost host;
    final Liveness liveness;
    final String protocol;
    final String streamProtocol;
    final long maxDelayNs;
    final SocketMemory memory;
    final ReceiveQueue received;

    private final AtomicLong dropped = new AtomicLong();
    private final AtomicLong flowIds = new AtomicLong();

    /** Its lock is held while a route is given work, so that the route cannot be removed at the same time. */
    private final Map<PeerId, Route> routes = new LinkedHashMap<>();

    private volatile Predicate<? super PeerId> allowed = any -> true;
    private volatile Consumer<? super PeerId> lateListener = peer -> {};
    private volatile boolean closed;

    DatagramService(ProtocolHost host, String protocol, long maxDelayNs) {
        this.host = host;
        liveness = Liveness.of(host);
        this.protocol = protocol;
        this.maxDelayNs = maxDelayNs;
        streamProtocol = FlowCodec.streamProtocol(protocol);
        memory = new SocketMemory(InternalHost.of(host).budgets().get(HeapBudgets.Use.DATAGRAMS));
        received = new ReceiveQueue(host, memory, this::countDrop);
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(streamProtocol, this::accept);
    }

    private StreamUse<?> accept(HostConnection connection) {
        if (allows(connection.remote())) {
            synchronized (routes) {
                Route route = closed ? null : routeOrNull(connection.remote());
                Flow flow = route == null ? null : route.addFlow(connection);
                if (flow != null) {
                    return flow.use();
                }
            }
        }
        host.incrementCounter("datagram-flow-refused");
        return Flow.refusal();
    }

    @Override
    public void opened(HostConnection connection) {
        synchronized (routes) {
            Route route = routes.get(connection.remote());
            if (route != null) {
                route.surveySoon();
            }
        }
    }

    @Override
    public Optional<Pending<Boolean>> leave() {
        close();
        return Optional.empty();
    }

    @Override
    public void end() {
        close();
    }

    void send(PeerId to, byte[] payload) {
        synchronized (routes) {
            route(to).send(payload);
        }
    }

    Pending<Connection> awaitFlow(PeerId to) {
        synchronized (routes) {
            return route(to).awaitFlow();
        }
    }

    Optional<Connection> connection(PeerId to) {
        synchronized (routes) {
            return Optional.ofNullable(routes.get(to)).flatMap(Route::connection);
        }
    }

    private Route route(PeerId to) {
        requireOpen();
        Route route = routeOrNull(to);
        if (route == null) {
            throw new PeerException(
                    PeerException.Code.BUSY,
                    "the datagram socket is in use with " + PEERS_MAX + " other peers; try again later");
        }
        return route;
    }

    private @Nullable Route routeOrNull(PeerId to) {
        if (routes.size() >= PEERS_MAX && !routes.containsKey(to)) {
            InternalHost.of(host)
                    .reached(new Limit(
                            "datagram-peers",
                            "refused the datagrams of another peer on " + protocol,
                            PEERS_MAX + " peers of one socket",
                            "spread the peers over several sockets, or restrict who may send"));
            return null;
        }
        return routes.computeIfAbsent(to, first -> new Route(this, to));
    }

    /** Removes a route that has no work, and returns whether it has done so. */
    boolean removeIfUnused(Route route) {
        synchronized (routes) {
            return route.isUnused() && routes.remove(route.peer, route);
        }
    }

    boolean allows(PeerId peer) {
        return allowed.test(peer);
    }

    void allow(Predicate<? super PeerId> rule) {
        allowed = rule;
    }

    long nextFlowId() {
        return flowIds.incrementAndGet();
    }

    void countDrop(DatagramDrop reason) {
        dropped.incrementAndGet();
        host.incrementCounter(reason.counter());
    }

    /** Counts a datagram that was on its way to or from a peer. */
    void countDrop(DatagramDrop reason, PeerId peer) {
        countDrop(reason);
        if (reason == DatagramDrop.LATE || reason == DatagramDrop.EXPIRED) {
            try {
                lateListener.accept(peer);
            } catch (RuntimeException e) {
                InternalHost.of(host).handlerFailed("the listener for late datagrams of " + protocol, e);
            }
        }
    }

    void onLate(Consumer<? super PeerId> listener) {
        lateListener = listener;
    }

    long dropped() {
        return dropped.get();
    }

    PeerException noSocketAt(PeerId remote) {
        return new PeerException(
                PeerException.Code.PROTOCOL,
                remote + " has no datagram socket for " + protocol
                        + "; check the protocol id, and that the other side has bound it");
    }

    void requireOpen() {
        if (closed) {
            throw ReceiveQueue.closedException();
        }
    }

    void close() {
        List<Route> last;
        synchronized (routes) {
            closed = true;
            last = List.copyOf(routes.values());
            routes.clear();
        }
        received.close();
        last.forEach(Route::close);
        memory.close();
    }
}
