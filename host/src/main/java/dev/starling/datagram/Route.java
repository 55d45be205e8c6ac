package dev.starling.datagram;

import dev.starling.core.Env;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.driver.MachineDriver;
import dev.starling.internal.host.flow.DatagramFrames;
import dev.starling.internal.host.liveness.Claim;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.datagram.DatagramDrop;
import dev.starling.internal.libp2p.datagram.DatagramQueue;
import dev.starling.internal.libp2p.datagram.FlowMachine;
import dev.starling.internal.libp2p.datagram.FlowMachine.Input.Send;
import dev.starling.internal.libp2p.datagram.RouteMachine;
import dev.starling.internal.libp2p.liveness.Need;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The flows and the send queue of one socket for one peer. It runs a {@link RouteMachine} on the host's event loop. Datagrams do not pass
 * through that loop: the selected flow takes them from the queue on its own. The package-private methods are thread-safe.
 */
final class Route implements Claim.Holder {
    private static final int QUEUE_BYTES_MAX = 1 << 20;

    /** The size that the queue may always have, so that other peers' backlogs cannot stop small datagrams. */
    private static final int QUEUE_BYTES_MIN = 4 << 10;

    private static final int FLOWS_MAX = 16;
    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(10);

    final PeerId peer;

    private final DatagramService service;
    private final ProtocolHost host;
    private final LinkLoop loop;
    private final DatagramQueue<Send> queue;
    private final List<Flow> flows = new CopyOnWriteArrayList<>();
    private final List<Pending<Connection>> waiters = new CopyOnWriteArrayList<>();
    private final AtomicBoolean demand = new AtomicBoolean();
    private final AtomicBoolean surveyScheduled = new AtomicBoolean();
    private volatile @Nullable Flow selected;
    /** Whether the timer is set, so that a new demand is noticed without a task. */
    private volatile boolean active;

    private volatile boolean closed;

    // The host's event loop owns the remaining fields.
    private final RouteMachine machine = new RouteMachine();
    private final MachineDriver<RouteMachine.Survey, RouteMachine.Output> driver;
    private List<HostConnection> connections = List.of();
    private @Nullable Claim claim;
    private boolean protectedFromTrimming;

    Route(DatagramService service, PeerId peer) {
        this.service = service;
        this.peer = peer;
        host = service.host;
        loop = host.eventLoop();
        driver = MachineDriver.immediate(loop, machine, this::survey, this::perform);
        queue = new DatagramQueue<>(
                QUEUE_BYTES_MAX,
                service.memory.newShare(QUEUE_BYTES_MIN),
                DatagramDrop.EXPIRED,
                reason -> service.countDrop(reason, peer));
    }

    void send(byte[] payload) {
        long nowNs = loop.nowNs();
        synchronized (queue) {
            queue.add(new Send(payload, nowNs), payload.length, nowNs + FlowMachine.senderDelayNs(service.maxDelayNs));
        }
        Flow flow = selected;
        if (flow != null) {
            flow.wake();
        }
        if (!demand.getAndSet(true) && !active) {
            surveySoon();
        }
    }

    /** Returns the next datagram if the flow is the selected one. */
    @Nullable
    Send poll(Flow flow) {
        synchronized (queue) {
            return flow.equals(selected) ? queue.poll(loop.nowNs()) : null;
        }
    }

    Pending<Connection> awaitFlow() {
        Pending<Connection> waiter = host.pending();
        waiters.add(waiter);
        surveySoon();
        return waiter;
    }

    Optional<Connection> connection() {
        return Optional.ofNullable(selected).map(flow -> flow.connection);
    }

    /** Returns a new flow whose stream the caller must supply, or null if there are too many. */
    @Nullable
    Flow addFlow(HostConnection connection) {
        if (flows.size() >= FLOWS_MAX) {
            return null;
        }
        Flow flow = new Flow(service, this, connection);
        flows.add(flow);
        return flow;
    }

    /** @param refusal the error for those who wait, if a further attempt would fail too */
    void flowEnded(Flow flow, @Nullable PeerException refusal) {
        flows.remove(flow);
        if (closed && flow.equals(selected)) {
            clearQueue();
        }
        if (refusal != null) {
            waiters.forEach(waiter -> waiter.fail(refusal));
        }
        surveySoon();
    }

    boolean isUnused() {
        return flows.isEmpty() && waiters.isEmpty() && !demand.get();
    }

    void close() {
        closed = true;
        waiters.forEach(waiter -> waiter.fail(ReceiveQueue.closedException()));
        flows.forEach(Flow::close);
        // Otherwise the selected flow first sends what it can.
        if (!flows.contains(selected)) {
            clearQueue();
        }
        surveySoon();
    }

    private void clearQueue() {
        synchronized (queue) {
            queue.clear();
        }
    }

    void surveySoon() {
        if (surveyScheduled.compareAndSet(false, true)) {
            loop.execute(() -> {
                surveyScheduled.set(false);
                survey();
            });
        }
    }

    // ---- the host's event loop

    private void survey() {
        if (closed) {
            flows.forEach(Flow::close);
            driver.stop();
            setActive(false);
            return;
        }
        // A demand after the following snapshot must find the flag cleared.
        active = false;
        waiters.removeIf(Pending::isDone);
        boolean wanted = demand.getAndSet(false) || !waiters.isEmpty();
        synchronized (queue) {
            queue.expire(loop.nowNs());
        }
        connections = host.connections().stream()
                .filter(connection -> connection.remote().equals(peer) && connection.isOpen())
                .toList();
        driver.feed(
                new RouteMachine.Survey(connections.stream().map(Route::path).toList(), describeFlows(), wanted));
        connections = List.of();
        Flow flow = selected;
        if (flow != null && flow.state() == FlowMachine.State.READY) {
            waiters.forEach(waiter -> waiter.complete(flow.connection));
        }
        setActive(machine.deadlineNs() != Env.NEVER);
        if (!active && service.removeIfUnused(this)) {
            closed = true;
            clearQueue();
        }
    }

    private void setActive(boolean value) {
        active = value;
        if (active) {
            claim = claim == null ? service.liveness.claim(peer, Need.DATAGRAMS, this) : claim;
            claim.set(machine.needsPath() ? Claim.Urgency.URGENT : Claim.Urgency.NONE);
        } else if (claim != null) {
            claim.close();
            claim = null;
        }
        if (protectedFromTrimming != active) {
            protectedFromTrimming = active;
            host.protect(peer, service.streamProtocol, active);
        }
    }

    private List<RouteMachine.Flow> describeFlows() {
        return flows.stream()
                .map(flow -> new RouteMachine.Flow(flow.id, path(flow.connection), flow.state()))
                .toList();
    }

    private static RouteMachine.Path path(HostConnection connection) {
        RouteMachine.Kind kind;
        if (connection.relayed()) {
            kind = connection.relayLimit().isPresent() ? RouteMachine.Kind.LIMITED_RELAY : RouteMachine.Kind.RELAY;
        } else {
            kind = framesOf(connection) == null ? RouteMachine.Kind.STREAM : RouteMachine.Kind.FRAMES;
        }
        return new RouteMachine.Path(
                connection.number(),
                kind,
                connection.outbound(),
                InternalConnection.of(connection).streamBytes());
    }

    static @Nullable DatagramFrames framesOf(HostConnection connection) {
        return InternalConnection.of(connection).datagramFrames();
    }

    private void perform(RouteMachine.Output output) {
        switch (output) {
            case RouteMachine.Output.Select(Optional<Long> chosen) -> {
                Flow flow = flows.stream()
                        .filter(one -> chosen.equals(Optional.of(one.id)))
                        .findFirst()
                        .orElse(null);
                selected = flow;
                if (flow != null) {
                    flow.wake();
                }
            }
            case RouteMachine.Output.Open(long number) ->
                surveyed(number).map(this::addFlow).ifPresent(Flow::open);
            case RouteMachine.Output.Duplicate(long number) -> surveyed(number).ifPresent(this::duplicate);
        }
    }

    private Optional<HostConnection> surveyed(long number) {
        return connections.stream().filter(one -> one.number() == number).findFirst();
    }

    /** QUIC dials from its listening port, so the NATs take the new connection for the old one. WebRTC would need new signalling. */
    private void duplicate(HostConnection busy) {
        if (busy.remoteAddress().has(MultiaddrProtocol.QUIC_V1)) {
            InternalHost.of(host).redial(peer, List.of(busy.remoteAddress().withPeerId(peer)), DIAL_TIMEOUT.toNanos());
        }
    }

    @Override
    public void onChange() {
        surveySoon();
    }

    @Override
    public Duration searchTimeout() {
        return DIAL_TIMEOUT;
    }

    @Override
    public void onSearchFailed(PeerException cause) {
        host.incrementCounter("datagram-dial-failed");
    }
}
