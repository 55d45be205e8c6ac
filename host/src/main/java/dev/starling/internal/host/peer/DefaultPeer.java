package dev.starling.internal.host.peer;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.host.Addresses;
import dev.starling.internal.host.ObservedDriver;
import dev.starling.internal.host.WorldDriver;
import dev.starling.internal.host.libp2p.HostOptions;
import dev.starling.internal.host.libp2p.Libp2pHost;
import dev.starling.internal.host.listen.StartupHook;
import dev.starling.internal.host.observe.PeerObservers;
import dev.starling.internal.host.problems.ProblemLog;
import dev.starling.internal.host.serving.Drain;
import dev.starling.internal.host.serving.DrainableHandler;
import dev.starling.internal.host.serving.InFlight;
import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.host.spi.GroupService;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.DrainReport;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Message;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PeerStatus;
import dev.starling.peer.PeerStore;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Peer}. It combines an identity with groups and the libp2p host, and reaches its world
 * only through a {@link WorldDriver}.
 */
final class DefaultPeer implements InternalPeer {
    private static final int LABEL_DIGITS = 8;
    private static final Duration CONNECT_WAIT = Duration.ofSeconds(30);

    private final Identity identity;
    private final PeerSettings options;
    private final ObservedDriver driver;
    private final Bytes id;
    private final ProblemLog problems;
    private final Linger linger;
    private final GroupService groups;
    /**
     * Guards the lazy creation of the libp2p host. It is not a monitor, because a new host waits for the peer store,
     * which would pin a virtual thread on JDK 21.
     */
    private final Lock hostLock = new ReentrantLock();

    private final AtomicBoolean listening = new AtomicBoolean();

    private final AsyncOperations operations;

    private volatile @Nullable Libp2pHost streamHost;
    private volatile @Nullable String closedBecause;

    DefaultPeer(Identity identity, PeerSettings options, WorldDriver driver, GroupService.Factory groups) {
        this.identity = identity;
        this.options = options;
        this.driver = new ObservedDriver(driver, new PeerObservers());
        operations = new AsyncOperations(this.driver);
        id = identity.srpId();
        problems = new ProblemLog((level, message) -> driver.logProblem(level, "peer " + label() + ": " + message));
        linger = new Linger(
                driver::mayBlock,
                time -> driver.waitPoint().await(() -> false, time),
                problems,
                () -> isIsolated() || isDrainOverdue());
        this.groups = groups.create(this, options, this.driver);
    }

    @Override
    public ProblemLog problems() {
        return problems;
    }

    private boolean isIsolated() {
        return options.libp2pBootstrap().isEmpty()
                && options.bootstrapNames().isEmpty()
                && !options.mdns()
                && connections().isEmpty()
                && groups.isIsolated();
    }

    private boolean isDrainOverdue() {
        return inFlight()
                .flatMap(InFlight::remaining)
                .filter(left -> !left.isPositive())
                .isPresent();
    }

    @Override
    public Linger linger() {
        return linger;
    }

    GroupService groups() {
        return groups;
    }

    @Override
    public PeerObservers observers() {
        return driver.observers();
    }

    @Override
    public Identity identity() {
        return identity;
    }

    @Override
    public Bytes srpId() {
        return id;
    }

    @Override
    public String label() {
        return options.label().isEmpty() ? id.hex().substring(0, LABEL_DIGITS) : options.label();
    }

    @Override
    public Endpoint srpEndpoint() {
        return groups.endpoint();
    }

    @Override
    public Pending<Reachability> natDetection() {
        return groups.natDetection();
    }

    @Override
    public void addSrpBootstrap(Endpoint endpoint) {
        groups.addBootstrap(endpoint);
    }

    @Override
    public PeerGroup joinGroup(GroupKeys keys) {
        return groups.join(keys);
    }

    @Override
    public Subscription onGroupMessage(Consumer<Message> handler) {
        Objects.requireNonNull(handler, "handler");
        return groups.onMessage(handler);
    }

    /**
     * Returns the libp2p host, which is created and started on first use so that a peer with only groups does not pay for it.
     */
    private Libp2pHost startedHost() {
        Libp2pHost host = host();
        if (!listening.get() && !options.libp2pBootstrap().isEmpty() && listening.compareAndSet(false, true)) {
            host.listen();
        }
        return host;
    }

    private Libp2pHost host() {
        Libp2pHost made = streamHost;
        if (made != null) {
            return made;
        }
        hostLock.lock();
        try {
            Libp2pHost again = streamHost;
            if (again == null) {
                String reason = closedBecause;
                if (reason != null) {
                    throw new PeerException(PeerException.Code.CLOSED, "peer " + label() + " is closed: " + reason);
                }
                again = new Libp2pHost(
                        new HostOptions(
                                identity, options, driver.agentVersion(), groups.mappableSockets(), problems, linger),
                        driver);
                streamHost = again;
            }
            return again;
        } finally {
            hostLock.unlock();
        }
    }

    /**
     * Starts the libp2p listeners and discovery if the options require them.
     *
     * @throws PeerException if an address cannot be bound
     */
    void listen() {
        if (options.startsLibp2p()) {
            listening.set(true);
            host().listen();
        } else if (!options.portLease().isZero()) {
            host().startWithoutListening();
        }
        groups.resolveBootstrapNames();
    }

    List<StartupHook> startupHooks() {
        return options.startupHooks();
    }

    @Override
    public boolean awaitReachable(Duration timeout) {
        return startedHost().awaitReachable(timeout);
    }

    @Override
    public List<Multiaddr> addresses() {
        Libp2pHost made = streamHost;
        return made == null ? List.of() : made.addresses();
    }

    @Override
    public Subscription handleDrainable(String protocol, DrainableHandler drainable) {
        return drainable.subscription(handleWithoutDrain(protocol, drainable)::close);
    }

    /** Registers a handler for a decorator, which has applied {@link DrainableHandler} itself. */
    Subscription handleWithoutDrain(String protocol, StreamHandler handler) {
        return startedHost().handle(protocol, handler);
    }

    @Override
    public <T> Pending<T> supplyAsync(Supplier<? extends T> operation, Consumer<? super T> discard) {
        Objects.requireNonNull(operation, "operation");
        Objects.requireNonNull(discard, "discard");
        return operations.start(operation, discard, closedBecause == null ? host().inFlight() : null);
    }

    @Override
    public Optional<InFlight> inFlight() {
        return Optional.ofNullable(streamHost).map(Libp2pHost::inFlight);
    }

    @Override
    public Connection connect(List<Multiaddr> addresses, Duration timeout) {
        return startedHost()
                .connect(Addresses.commonPeerId(addresses), Addresses.filterDialable(addresses), false, timeout);
    }

    @Override
    public Connection dialNewConnection(List<Multiaddr> addresses, Duration timeout) {
        return startedHost()
                .connect(Addresses.commonPeerId(addresses), Addresses.filterDialable(addresses), true, timeout);
    }

    @Override
    public Stream open(PeerId peer, String... protocols) {
        return startedHost()
                .connect(Optional.of(peer), List.of(), false, CONNECT_WAIT)
                .open(protocols);
    }

    @Override
    public List<Connection> connections() {
        Libp2pHost made = streamHost;
        return made == null ? List.of() : made.connections();
    }

    @Override
    public InternalHost protocolHost() {
        return startedHost().protocolHost();
    }

    @Override
    public void ban(PeerId peer, Duration duration) {
        startedHost().ban(peer, duration);
    }

    @Override
    public void tag(PeerId peer, String name, int value, boolean protect) {
        startedHost().tag(peer, name, value, protect);
    }

    @Override
    public Subscription onConnection(Consumer<ConnectionEvent> listener) {
        Objects.requireNonNull(listener, "listener");
        return startedHost().onEvent(listener);
    }

    @Override
    public PeerStatus status() {
        PeerStatus status = groups.status();
        Libp2pHost made = streamHost;
        if (made != null) {
            status.counters().putAll(made.counters());
        }
        status.counters().putAll(problems.limits().counters());
        return status;
    }

    @Override
    public Optional<PeerStatus.Link> srpLink(Bytes peerId) {
        return groups.link(peerId);
    }

    @Override
    public boolean awaitSrpLinks(int count, Duration timeout) {
        return groups.awaitLinks(count, timeout);
    }

    /** Called when the world has shut the peer down. */
    void closed(String reason) {
        if (closedBecause == null) {
            closedBecause = reason;
            linger.disable();
            problems.close();
            observers().closed(reason);
            operations.closed(reason);
            inFlight().ifPresent(InFlight::closed);
            groups.closed(reason);
        }
    }

    @Override
    public DrainReport drain(Duration timeout) {
        return Drain.peers(List.of(this), timeout, this::close);
    }

    @Override
    public boolean isDraining() {
        return inFlight().filter(InFlight::isDraining).isPresent();
    }

    @Override
    public boolean isClosed() {
        return closedBecause != null;
    }

    @Override
    public void close() {
        Linger.thenCloseOrFail(List.of(this), this::closeNow);
    }

    private void closeNow() {
        problems.close();
        groups.stop();
        Libp2pHost made = streamHost;
        if (made != null) {
            made.close();
        }
        driver.close();
        closed("closed by its user");
        PeerStore store = options.store();
        if (store != null) {
            store.close();
        }
    }

    @Override
    public String toString() {
        return "Peer[" + label()
                + groups.boundEndpoint().map(endpoint -> " at " + endpoint).orElse("") + "]";
    }

    @Override
    public List<Endpoint> groupBootstrap() {
        return options.bootstrapEndpoints();
    }
}
