package dev.starling.internal.groups;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.host.DatagramTap;
import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.PathDelay;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.WorldDriver;
import dev.starling.internal.host.names.RepeatedLookup;
import dev.starling.internal.host.problems.ProblemLog;
import dev.starling.internal.host.protocol.MappableSocket;
import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.host.spi.GroupService;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.host.spi.InternalPublication;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.internal.srp.NatType;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpEvent;
import dev.starling.internal.srp.SrpMachine;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.internal.srp.SrpState;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Message;
import dev.starling.peer.Peer.Reachability;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PeerStatus;
import dev.starling.peer.PeerStore;
import dev.starling.peer.Pending;
import dev.starling.peer.PublishOptions;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.peer.protocol.LocalNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the Stream Relay Protocol for one peer. Methods may be called from any thread unless they state otherwise. */
final class SrpHost implements GroupService {
    private static final Duration STATUS_WAIT = Duration.ofSeconds(5);
    /** The maximum datagram size of the protocol, with some headroom. */
    private static final int DATAGRAM_BYTES_MAX = 2048;

    private final Identity identity;
    private final String label;
    private final PeerSettings options;
    private final WorldDriver driver;
    private final boolean lazy;
    private final List<SrpObserver> observers;
    private final ProblemLog problems;
    private final BooleanSupplier usesLibp2p;
    private final Linger linger;
    private final PublicationBacklog backlog;
    private final @Nullable GroupStore store;
    private final SrpStatePersister persister;
    private final DeliveryLog deliveryLog = new DeliveryLog();
    private final @Nullable PacketTracer spans;
    private final Pending<Reachability> ready;
    /** The result of the latest NAT detection. */
    private volatile @Nullable Reachability reachability;

    private final WaitPoint linksChanged;
    private final AtomicLong tokens = new AtomicLong();
    private final AtomicLong overflows = new AtomicLong();
    /** The joined groups by cluster and subcluster id, because the same secret with two names makes two groups. */
    private final Map<Bytes, JoinedCluster> clusters = new LinkedHashMap<>();

    private final MessageDispatcher dispatcher;
    private final KeyRotations rotations = new KeyRotations(this);
    private final PendingCommands requests = new PendingCommands();
    /** Created before the host has opened, by the thread that creates the peer or by one that holds {@link #openLock}. */
    private @Nullable SrpMachine machine;

    /** Null until the host is opened. */
    private volatile @Nullable DatagramRun<SrpCommand> running;

    /** Not a monitor, because opening waits for the event loop, which would pin a virtual thread on JDK 21. */
    private final Lock openLock = new ReentrantLock();
    /** Whether the host opens on first use and has not been used yet. */
    private volatile boolean deferred;
    /** The state from the store, until the machine has it. */
    private volatile @Nullable SrpState stored;

    private @Nullable List<LocalNetwork> networks;
    private volatile int links;
    /** Whether the machine has been given the address of another peer. */
    private volatile boolean introduced;

    private volatile @Nullable String closedBecause;

    /** @param lazy whether {@link #open} may leave the sockets for the first use */
    SrpHost(InternalPeer peer, PeerSettings options, WorldDriver driver, boolean lazy) {
        this.options = options;
        this.driver = driver;
        this.lazy = lazy;
        identity = peer.identity();
        label = peer.label();
        problems = peer.problems();
        linger = peer.linger();
        observers = peer.observers().ofFeature(SrpObserver.class);
        usesLibp2p = () -> peer.inFlight().isPresent();
        PeerStore configured = options.store();
        store = configured == null ? null : GroupStore.of(configured);
        backlog = new PublicationBacklog(
                this::srp, this::run, requests, store != null, SrpMachine.unsentPacketsMax(options.srp()));
        dispatcher = new MessageDispatcher(
                driver, deliveryLog, options.srp().limits().cacheBytes(), this::handlerIsSlow);
        linger.add(backlog, "group message", "", backlog);
        persister = new SrpStatePersister(this::srp, store);
        spans = options.tracing().on() ? new PacketTracer(options.tracing(), label, identity.srpId()) : null;
        ready = new DefaultPending<>(driver.waitPoint());
        linksChanged = driver.waitPoint();
    }

    /** While a lazy host is idle, no other peer could know its random port, so only the socket and the thread are missing. */
    @Override
    public void open() {
        deferred = lazy && isIdle();
        if (!deferred) {
            bind();
        }
    }

    private boolean isIdle() {
        SrpState state = storedState();
        return !optionsNeedSockets()
                && state.peers().isEmpty()
                && state.packets().isEmpty();
    }

    /** The protocol accepts only IP addresses. */
    @Override
    public void resolveBootstrapNames() {
        for (Multiaddr name : options.bootstrapNames()) {
            RepeatedLookup.start(
                    driver.links(),
                    name,
                    found -> {
                        if (closedBecause == null) {
                            found.forEach(this::addBootstrap);
                        }
                    },
                    cause -> driver.warn("cannot resolve the bootstrap peer " + name, cause));
        }
    }

    /** Returns the machine. A peer that never uses groups does not load its classes. */
    private SrpMachine srp() {
        if (machine == null) {
            machine = new SrpMachine(
                    new SrpMachine.Setup(
                            identity,
                            options.clusterId().isEmpty() ? SrpPacket.UNSET : options.clusterId(),
                            options.isSrpBootstrapNode()),
                    options.srp());
            if (store != null) {
                machine.announceStore();
            }
        }
        return machine;
    }

    private boolean optionsNeedSockets() {
        return !options.listenEndpoint().equals(new Endpoint(IpAddress.LOOPBACK, 0))
                || !options.bootstrapEndpoints().isEmpty()
                || !options.bootstrapNames().isEmpty()
                || options.isSrpBootstrapNode()
                || !options.portLease().isZero();
    }

    private void openIfDeferred() {
        if (!deferred) {
            return;
        }
        openLock.lock();
        try {
            if (deferred && closedBecause == null) {
                bind();
            }
        } finally {
            openLock.unlock();
        }
    }

    private SrpState storedState() {
        SrpState state = stored;
        if (state == null) {
            state = store == null ? SrpState.EMPTY : store.load();
            stored = state;
        }
        return state;
    }

    /**
     * Binds the sockets and starts the machine.
     *
     * @throws PeerException if an address cannot be bound
     */
    private void bind() {
        Endpoint listen = options.listenEndpoint();
        DatagramRun<SrpCommand> run = driver.datagrams()
                .open(new DatagramJob<>(
                                label,
                                machine(),
                                List.of(listen, new Endpoint(listen.ip(), 0)),
                                DATAGRAM_BYTES_MAX,
                                this::onEvent,
                                driver::broken)
                        .lowPriority(SrpMachine::hasLowPriority));
        running = run;
        if (listen.ip().isLoopback()
                && options.bootstrapEndpoints().stream()
                        .anyMatch(peer -> !peer.ip().isLoopback())) {
            driver.warn(
                    "groups cannot reach a bootstrap peer on another machine",
                    new PeerException(
                            PeerException.Code.BAD_ADDRESS,
                            "their socket is bound to " + listen + "; listen on 0.0.0.0 instead"));
        }
        start();
        deferred = false;
        run.begin();
        driver.datagrams().networks(this::inspect);
    }

    /**
     * Notifies the machine if the local networks have changed. A thread of the world calls this periodically until the
     * peer is closed.
     */
    private void inspect(List<LocalNetwork> now) {
        List<LocalNetwork> before = networks;
        networks = now;
        if (before != null && !now.equals(before) && !now.isEmpty()) {
            run().command(new SrpCommand.Moved());
        }
    }

    private DatagramRun<SrpCommand> run() {
        DatagramRun<SrpCommand> open = running;
        if (open == null) {
            throw new PeerException(
                    PeerException.Code.CLOSED,
                    "peer " + label + " has not been opened yet; use it only after World.peer has returned");
        }
        return open;
    }

    /** Returns the machine to drive, including the tap and the delay if they are configured. */
    private Machine<DatagramInput<SrpCommand>, DatagramOutput<SrpEvent>> machine() {
        DatagramTap tap = options.tap();
        PathDelay delay = options.pathDelay();
        Machine<DatagramInput<SrpCommand>, DatagramOutput<SrpEvent>> durable =
                store == null ? srp() : new DurableSummaries(srp(), store);
        Machine<DatagramInput<SrpCommand>, DatagramOutput<SrpEvent>> seen =
                tap == null ? durable : new TappedMachine<>(durable, tap);
        return new SrpProblems(
                delay == null ? seen : new DelayedMachine<>(seen, delay),
                srp(),
                problems,
                usesLibp2p,
                this::onHandled,
                overflows);
    }

    private void onHandled(DatagramInput<SrpCommand> input, long nowNs) {
        backlog.onHandled(input);
        rotations.renew(srp(), nowNs);
    }

    /** Queues the initial commands, which restore the stored state and add the bootstrap peers. May read from disk. */
    private void start() {
        if (store != null) {
            SrpState state = storedState();
            stored = SrpState.EMPTY;
            introduced = !state.peers().isEmpty();
            if (!options.isSrpBootstrapNode()) {
                Set<Bytes> unread = deliveryLog.open(store.protocolStore(DeliveryLog.STORE_NAME), state.packets());
                rotations.open(store.protocolStore(KeyRotations.STORE_NAME));
                // The marks must be in place before Restore reports its first removals.
                withMachine(srp -> {
                    srp.unread(unread);
                    srp.refuse(deliveryLog.departed());
                });
            }
            run().command(new SrpCommand.Restore(state));
            store.onLaterLoad(this::restoreLate);
            persister.mergeLatePeers(run()::command, this::onLoop);
        }
        for (Endpoint endpoint : options.bootstrapEndpoints()) {
            run().command(new SrpCommand.AddBootstrap(endpoint));
        }
    }

    private void restoreLate(List<SrpPacket> packets) {
        if (!options.isSrpBootstrapNode()) {
            withMachine(srp -> srp.unread(deliveryLog.addRestored(packets)));
        }
        run().command(new SrpCommand.Restore(new SrpState(List.of(), packets, 0)));
    }

    WorldDriver driver() {
        return driver;
    }

    Identity identity() {
        return identity;
    }

    String label() {
        return label;
    }

    long nextToken() {
        return tokens.incrementAndGet();
    }

    MessageDispatcher dispatcher() {
        return dispatcher;
    }

    KeyRotations rotations() {
        return rotations;
    }

    PendingCommands requests() {
        return requests;
    }

    /** Runs a task on the machine's event loop between two inputs. */
    void onLoop(Runnable task) {
        run().onLoop(task);
    }

    /** Runs a task that accesses the machine on the machine's event loop. */
    void withMachine(Consumer<SrpMachine> task) {
        onLoop(() -> task.accept(srp()));
    }

    private void requireOpen() {
        String reason = closedBecause;
        if (reason != null) {
            throw new PeerException(PeerException.Code.CLOSED, "peer " + label + " is closed: " + reason);
        }
    }

    /** Queues a command, or throws if the peer is closed or the queue is full. */
    void command(SrpCommand command) {
        requireOpen();
        for (SrpObserver observer : observers) {
            observer.srpCommand(command);
        }
        if (!run().command(command)) {
            throw new PeerException(
                    PeerException.Code.BUSY, "the command queue of peer " + label + " is full; try again later");
        }
    }

    /** Queues a publication, or throws if the protocol could not take it. */
    InternalPublication publish(long token, ClusterKeys keys, PublishOptions how, Bytes message) {
        SrpConfig.Limits limits = options.srp().limits();
        long most = Math.min(limits.fragments(), limits.cacheBytes() / SrpPacket.MESSAGE_MAX);
        if (SrpMachine.packetsOf(keys, message.length()) > most) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "a message of " + message.length() + " bytes exceeds the limit of " + most + " packets of "
                            + SrpPacket.MESSAGE_MAX + " bytes, with its header; publish it in parts");
        }
        SrpCommand.Publish command = new SrpCommand.Publish(
                token,
                keys,
                how.event().orElse(null),
                message,
                how.after().orElse(null),
                how.ttl().toMillis(),
                how.confirm());
        requireOpen();
        backlog.admit(command);
        PendingCommands.TrackedPublication publication =
                new PendingCommands.TrackedPublication(this, token, keys, how.confirm());
        if (how.ttl().compareTo(PublishOptions.DEFAULT.ttl()) < 0) {
            // The application has chosen that the message soon loses its value.
            publication.exempt();
        }
        requests.track(publication);
        try {
            command(command);
        } catch (PeerException refused) {
            requests.untrack(token);
            backlog.release(command);
            throw refused;
        }
        return publication;
    }

    /** Blocks briefly until other peers hold all publications. */
    void awaitPublications() {
        linger.await(List.of(backlog));
    }

    @Override
    public boolean isIsolated() {
        return links == 0 && !introduced && options.bootstrapEndpoints().isEmpty();
    }

    @Override
    public List<MappableSocket> mappableSockets() {
        return List.of(new MappableSocket() {
            @Override
            public Endpoint local() {
                return endpoint();
            }

            @Override
            public void mapped(Optional<Endpoint> outer) {
                run().command(new SrpCommand.Mapped(outer.orElse(null)));
            }
        });
    }

    @Override
    public Endpoint endpoint() {
        openIfDeferred();
        return deferred ? options.listenEndpoint() : run().local(SrpMachine.MAIN);
    }

    @Override
    public Optional<Endpoint> boundEndpoint() {
        return deferred ? Optional.empty() : Optional.of(endpoint());
    }

    @Override
    public Pending<Reachability> natDetection() {
        openIfDeferred();
        return ready;
    }

    @Override
    public void addBootstrap(Endpoint endpoint) {
        openIfDeferred();
        introduced = true;
        command(new SrpCommand.AddBootstrap(endpoint));
    }

    @Override
    public PeerGroup join(GroupKeys groupKeys) {
        ClusterKeys keys = JoinedCluster.materialOf(groupKeys);
        openIfDeferred();
        synchronized (clusters) {
            JoinedCluster known = clusters.get(MessageDispatcher.groupOf(keys));
            if (known != null) {
                return known;
            }
            JoinedCluster cluster = new JoinedCluster(this, groupKeys, keys);
            command(new SrpCommand.Join(keys));
            clusters.put(MessageDispatcher.groupOf(keys), cluster);
            return cluster;
        }
    }

    void left(JoinedCluster cluster) {
        synchronized (clusters) {
            clusters.remove(MessageDispatcher.groupOf(cluster.material()));
        }
        run().command(new SrpCommand.Leave(
                cluster.keys().clusterId(), cluster.keys().subclusterId()));
    }

    private List<JoinedCluster> joined() {
        synchronized (clusters) {
            return List.copyOf(clusters.values());
        }
    }

    private @Nullable JoinedCluster joined(Bytes clusterId, Bytes subclusterId) {
        synchronized (clusters) {
            return clusters.get(Bytes.concat(clusterId, subclusterId));
        }
    }

    @Override
    public Subscription onMessage(Consumer<Message> handler) {
        return dispatcher.subscribe(
                MessageDispatcher.ALL_GROUPS,
                label + " messages of all groups",
                message -> !JoinedCluster.isRotation(message),
                handler);
    }

    /** Reads the machine's state on its event loop and blocks for the result. Returns empty after a timeout. */
    <T> Optional<T> inspect(Function<SrpMachine, T> reader) {
        if (deferred) {
            openLock.lock();
            try {
                if (deferred) {
                    return Optional.of(reader.apply(srp()));
                }
            } finally {
                openLock.unlock();
            }
        }
        Pending<T> answer = new DefaultPending<>(driver.waitPoint());
        run().onLoop(() -> answer.complete(reader.apply(srp())));
        return answer.await(STATUS_WAIT);
    }

    @Override
    public PeerStatus status() {
        return inspect(this::statusOf).orElseThrow(this::timeoutException);
    }

    private PeerStatus statusOf(SrpMachine srp) {
        Reachability own = reachability;
        SortedMap<String, Long> counters = new TreeMap<>();
        srp.counters().forEach((name, value) -> counters.put("srp." + name, value));
        driver.counters().forEach((name, value) -> counters.put("net." + name, value));
        List<PeerStatus.Link> found = new ArrayList<>();
        for (SrpMachine.Link link : srp.links()) {
            found.add(linkOf(link));
        }
        return new PeerStatus(
                own == null ? natName(NatType.UNKNOWN) : own.natType(),
                List.copyOf(found),
                counters,
                srp.cachePackets(),
                srp.cacheBytes());
    }

    private static PeerStatus.Link linkOf(SrpMachine.Link link) {
        return new PeerStatus.Link(
                link.peerId(),
                link.endpoint(),
                natName(NatType.of(link.natBits())),
                link.path().name().toLowerCase(Locale.ROOT),
                link.indexed());
    }

    private static String natName(@Nullable NatType type) {
        return type == null ? "unknown" : type.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private PeerException timeoutException() {
        return new PeerException(
                PeerException.Code.TIMEOUT,
                "peer " + label + " did not answer within " + STATUS_WAIT.toSeconds()
                        + " s with its status, because its event loop is busy or blocked; try again");
    }

    @Override
    public Optional<PeerStatus.Link> link(Bytes peerId) {
        return inspect(srp -> srp.link(peerId))
                .orElseThrow(this::timeoutException)
                .map(SrpHost::linkOf);
    }

    @Override
    public boolean awaitLinks(int count, Duration timeout) {
        return linksChanged.await(() -> links >= count, timeout);
    }

    /** Handles an event of the machine. Runs on the machine's event loop and must not block. */
    private void onEvent(SrpEvent event) {
        for (SrpObserver observer : observers) {
            observer.srpEvent(event);
        }
        persister.onEvent(event);
        deliveryLog.onEvent(event, id -> srp().knows(id));
        switch (event) {
            case SrpEvent.Ready(NatType type, Endpoint endpoint) -> {
                reachability = new Reachability(natName(type), endpoint);
                ready.complete(new Reachability(natName(type), endpoint));
            }
            case SrpEvent.Connected connected -> countLinks();
            case SrpEvent.Disconnected disconnected -> countLinks();
            case SrpEvent.Joined joined -> {}
            case SrpEvent.Delivered delivered -> delivered(delivered);
            case SrpEvent.Withheld(SrpEvent.Delivered message) ->
                dispatcher.withheld(JoinedCluster.messageOf(message), srp().isCached(message.packetId()));
            case SrpEvent.Streamed streamed -> {
                JoinedCluster cluster = joined(streamed.clusterId(), streamed.subclusterId());
                if (cluster != null) {
                    cluster.streamed(streamed);
                }
            }
            case SrpEvent.Asked asked -> joined().forEach(cluster -> cluster.queryReceived(asked));
            case SrpEvent.Answered answered -> requests.answered(answered);
            case SrpEvent.Published published -> published(published);
            case SrpEvent.Holders holders -> requests.holders(holders);
            case SrpEvent.Sent sent -> requests.streamed(sent.token());
            case SrpEvent.Failed failed -> requests.failed(failed, backlog.hasUnsent());
            case SrpEvent.Stored stored -> traced(stored);
            case SrpEvent.Renewed renewed -> {}
            case SrpEvent.Removed removed -> dispatcher.removed(removed.packetIds(), removed.evicted());
        }
    }

    private void traced(SrpEvent.Stored stored) {
        Endpoint from = stored.from();
        if (from != null && !observers.isEmpty()) {
            srp().idAt(from)
                    .ifPresent(id -> observers.forEach(
                            observer -> observer.srpPacketStored(stored.packet().packetId(), id)));
        }
        if (spans != null) {
            spans.stored(stored.packet(), from == null ? null : srp().idAt(from).orElse(null));
        }
    }

    private void countLinks() {
        links = srp().linkCount();
        linksChanged.signal();
    }

    private void delivered(SrpEvent.Delivered event) {
        Message message = JoinedCluster.messageOf(event);
        JoinedCluster cluster = joined(event.clusterId(), event.subclusterId());
        if (cluster != null) {
            rotations.onDelivered(srp(), cluster.material(), message);
            cluster.fetched(message);
        }
        dispatcher.delivered(message, srp().isCached(message.packetId()));
    }

    void handlerIsSlow() {
        overflows.incrementAndGet();
    }

    /**
     * Acknowledges a publication. With a store, this waits until it is durable, so an acknowledged message survives a
     * crash.
     */
    private void published(SrpEvent.Published event) {
        Bytes packetId = event.packetIds().getFirst();
        rotations.onPublished(event.token(), packetId);
        PendingCommands.TrackedPublication publication = requests.accepted(event.token());
        if (publication == null) {
            return;
        }
        dispatcher.published(MessageDispatcher.groupOf(publication.keys()), packetId);
        if (store == null) {
            publication.onStored(packetId, true);
        } else {
            store.whenDurable(durable -> publication.onStored(packetId, durable));
        }
    }

    @Override
    public void stop() {
        if (closedBecause == null && running != null) {
            run().command(new SrpCommand.Stop());
            if (store != null) {
                inspect(SrpMachine::state).ifPresent(state -> store.peers(state.peers(), state.clock()));
            }
        }
    }

    @Override
    public void closed(String reason) {
        if (closedBecause != null) {
            return;
        }
        closedBecause = reason;
        PeerException cause = new PeerException(PeerException.Code.CLOSED, "peer " + label + " is closed: " + reason);
        ready.fail(cause);
        requests.failAll(cause);
        joined().forEach(JoinedCluster::closeHandlers);
        dispatcher.close(MessageDispatcher.ALL_GROUPS);
        linksChanged.signal();
    }
}
