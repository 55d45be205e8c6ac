package dev.starling.internal.host.libp2p;

import dev.starling.config.YamuxConfig;
import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.simulation.HandshakeSecrets;
import dev.starling.internal.host.CachingProofVerifier;
import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.ObservedDriver;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.faults.StreamFaults;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.libp2p.identify.LocalIdentifyInfo;
import dev.starling.internal.host.libp2p.identify.PeerRecordCache;
import dev.starling.internal.host.libp2p.resources.StreamShares;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.link.LocalDiscovery;
import dev.starling.internal.host.listen.OptionalListeners;
import dev.starling.internal.host.observe.PeerObservers;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.problems.MemoryLimits;
import dev.starling.internal.host.protocol.MappableSocket;
import dev.starling.internal.host.serving.Alarms;
import dev.starling.internal.host.serving.InFlight;
import dev.starling.internal.host.spi.ApplicationStream;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.host.spi.InternalProtocolStore;
import dev.starling.internal.host.spi.InternalStore;
import dev.starling.internal.host.spi.MemoryProtocolStore;
import dev.starling.internal.libp2p.swarm.ConnectionSetup;
import dev.starling.internal.libp2p.swarm.SwarmInput;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import dev.starling.peer.Pending;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.Listening;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The libp2p host of one peer, with its listeners, connections and stream handlers. It is created on first use, so a
 * peer that uses only SRP has no host. Methods may be called from any thread unless they state otherwise.
 */
public final class Libp2pHost implements AutoCloseable {
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(30);
    private static final long REACHABILITY_POLL_NS = 50_000_000L;

    private static final List<String> SECURITY = List.of("noise", "tls");

    private final HostOptions options;
    private final ObservedDriver driver;
    private final HeapBudgets budgets;
    private final TransportRegistry links;
    private final ProtocolRegistry protocols;
    private final DefaultProtocolHost protocolHost;
    private final List<Consumer<? super ConnectionEvent>> listeners = new CopyOnWriteArrayList<>();
    private final Map<String, Long> counts = new ConcurrentHashMap<>();
    private final Map<String, InternalProtocolStore> protocolStores = new ConcurrentHashMap<>();

    private final HostAddresses hostAddresses;
    private final LocalIdentifyInfo self;
    private final IdentifyService identify;
    private final SwarmDriver swarm;
    private final WaitPoint changed;
    private final FailureReporter failures;
    private final StreamHandlerRunner handlers;
    private final InFlight inFlight;
    private final AtomicLong undelivered = new AtomicLong();
    private final CachingProofVerifier verified = new CachingProofVerifier();
    private final PeerRecordCache records = new PeerRecordCache();
    private final HandshakeCredentials credentials;
    private volatile @Nullable LocalDiscovery discovery;
    private volatile @Nullable InternalStore protocolsStore;
    volatile boolean closed;
    final SecurityProtocolCache security;
    final StreamShares streamShares;
    /** The unread data of the applications' streams. */
    final ByteBudget.Group<HostedStream> backlogs;

    /** Creates the host without listening or dialing. */
    public Libp2pHost(HostOptions options, ObservedDriver driver) {
        if (options.peerOptions().security().isEmpty()
                || !SECURITY.containsAll(options.peerOptions().security())) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "security must be one or more of " + SECURITY + ", not "
                            + options.peerOptions().security());
        }
        this.options = options;
        protocolsStore = options.peerOptions().store();
        security = new SecurityProtocolCache(options.peerOptions().security());
        streamShares = new StreamShares(
                options.peerOptions().resources().system().streams().in());
        this.driver = driver;
        LinkDriver world = driver.links();
        budgets = world.budgets();
        backlogs = budgets.get(HeapBudgets.Use.BACKLOGS).group();
        links = new TransportRegistry(world, options.peerOptions().pathDelay(), this::protocolFailed);
        listeners.addAll(options.peerOptions().connectionListeners());
        hostAddresses =
                new HostAddresses(links.hostLoop(), options.peerOptions().announced(), this::addressesChanged);
        credentials = new HandshakeCredentials(options.identity(), verified);
        self = new LocalIdentifyInfo(options.identity(), options.agent());
        changed = driver.waitPoint();
        failures = new FailureReporter(driver, links.hostLoop()::nowNs);
        handlers = new StreamHandlerRunner(driver, this.driver.observers(), failures, this::count);
        inFlight = new InFlight(() -> new DefaultPending<>(waitPoint()), links.hostLoop()::nowNs);
        swarm = new SwarmDriver(this, links, options);
        links.setSeeds(swarm.bootstrap()::addresses);
        protocols = new ProtocolRegistry(links, links.hostLoop()::execute, this::protocolFailed);
        protocolHost = new DefaultProtocolHost(
                this, options.identity(), links.hostLoop(), links, driver, swarm, new Alarms(links.hostLoop()));
        identify = new IdentifyService(self, records);
        identify.serve(protocols);
        protocols.add(new PingService(links.hostLoop(), driver::waitPoint), protocolHost);
        options.peerOptions().protocols().forEach(protocol -> protocols.add(protocol, protocolHost));
        options.peerOptions().createBuiltInProtocols().forEach(this::addBuiltIn);
        protocolsChanged();
        InternalStore store = options.peerOptions().store();
        if (store != null) {
            swarm.restore(store.loadPeerBook());
            protocolHost.withPeerBook(links::markRestoredContacted);
        }
        // A host without listeners also has an (empty) peer record, which supersedes its older records at other peers.
        links.hostLoop()
                .execute(() -> self.addresses(List.of(), links.hostLoop().epochMs()));
    }

    /** Adds a built-in protocol, unless the application has registered its own handler for the same id. */
    private void addBuiltIn(HostProtocol protocol) {
        try {
            protocols.add(protocol, protocolHost);
        } catch (PeerException alreadyHandled) {
            count("protocol-left-to-the-application");
        }
    }

    PeerObservers observers() {
        return driver.observers();
    }

    public InFlight inFlight() {
        return inFlight;
    }

    HeapBudgets budgets() {
        return budgets;
    }

    void protocolFailed(String what, RuntimeException cause) {
        count("protocol-failed");
        failures.report(what, cause);
    }

    /** Returns the interface through which protocols use this host. */
    public InternalHost protocolHost() {
        return protocolHost;
    }

    /**
     * Binds the configured addresses and starts bootstrapping and discovery. Call this once.
     *
     * @throws PeerException if an address cannot be bound; earlier addresses stay bound until {@link #close}
     */
    public void listen() {
        options.peerOptions().libp2pListenAddresses().forEach(this::bind);
        OptionalListeners.of(
                        options.peerOptions().defaultLibp2pListenAddresses(),
                        options.peerOptions().optionalListeners(),
                        links.world())
                .forEach(this::listenIfPossible);
        hostAddresses.bind();
        List<Multiaddr> bound = hostAddresses.bound();
        links.hostLoop().execute(() -> {
            hostAddresses.begin();
            swarm.begin(bound);
        });
        setMdns(options.peerOptions().mdns());
    }

    void bind(Multiaddr address) {
        hostAddresses.add(address, links.listen(address, swarm));
    }

    void setMdns(boolean enabled) {
        LocalDiscovery active = discovery;
        if (enabled && active == null) {
            active = links.world().discover(options.identity().peerId(), swarm::onMdnsEvent);
            discovery = active;
            active.addresses(hostAddresses.bound());
        } else if (!enabled && active != null) {
            discovery = null;
            active.close();
        }
    }

    private void listenIfPossible(OptionalListeners optional) {
        int failed = optional.open(links.world(), this::bind);
        for (int i = 0; i < failed; i++) {
            count("default-listener-failed");
        }
    }

    /** Starts the protocols for a peer that needs them only to map ports. {@link #listen} may follow later. */
    public void startWithoutListening() {
        links.hostLoop().execute(hostAddresses::begin);
    }

    /** Implements {@link dev.starling.peer.Peer#awaitReachable}. */
    public boolean awaitReachable(Duration timeout) {
        Pending<Boolean> result = protocolHost.pending();
        links.hostLoop().execute(() -> pollReachability(result));
        try {
            return result.await(timeout).orElse(false);
        } finally {
            // This ends the polling.
            result.complete(false);
        }
    }

    /** Runs on the host's event loop. */
    private void pollReachability(Pending<Boolean> result) {
        LinkLoop loop = links.hostLoop();
        if (closed) {
            result.fail(new PeerException(
                    PeerException.Code.CLOSED,
                    "the local peer is closed, so it can no longer be used; open a new one"));
        } else if (protocols.makeReachable()) {
            // The protocol may have just queued its new addresses on this loop.
            loop.execute(() -> result.complete(true));
        } else if (!result.isDone()) {
            loop.timer(() -> pollReachability(result)).at(loop.nowNs() + REACHABILITY_POLL_NS);
        }
    }

    /** Propagates a change of this host's addresses. Runs on the host's event loop. */
    private void addressesChanged() {
        self.addresses(hostAddresses.advertised(), links.hostLoop().epochMs());
        swarm.listens(hostAddresses.bound());
        LocalDiscovery activeDiscovery = discovery;
        if (activeDiscovery != null) {
            activeDiscovery.addresses(hostAddresses.bound());
        }
        hostChanged();
    }

    /** Announces a change of this host's addresses or protocols. Runs on the host's event loop. */
    private void hostChanged() {
        identify.hostChanged(swarm.connections().all());
        protocols.hostChanged();
    }

    List<MappableSocket> mappableSockets() {
        return options.mappableSockets();
    }

    Optional<StreamFaults> streamFaults() {
        return links.world().streamFaults();
    }

    HostAddresses hostAddresses() {
        return hostAddresses;
    }

    List<Multiaddr> addressesFor(Multiaddr observed) {
        return self.addressesFor(observed);
    }

    /** Returns the addresses at which others can reach this host, each with its peer id. */
    public List<Multiaddr> addresses() {
        PeerId id = options.identity().peerId();
        return hostAddresses.reached().stream()
                .map(address -> address.withPeerId(id))
                .toList();
    }

    /** Registers a stream handler until the subscription is closed. */
    public Subscription handle(String protocol, StreamHandler handler) {
        InboundStreamHandler service = new InboundStreamHandler.Blocking(handler);
        protocols.serve(protocol, service);
        protocolsChanged();
        return closing(() -> {
            if (protocols.remove(protocol, service)) {
                protocolsChanged();
            }
        });
    }

    Optional<PeerStore> store() {
        return Optional.ofNullable(protocolsStore);
    }

    void attachStore(PeerStore store) {
        if (protocolsStore != null) {
            throw new IllegalStateException("the host has a store already");
        }
        protocolsStore = InternalStore.of(store);
    }

    /** Returns the storage area with the given name, which is the same object each time, even without a store. */
    InternalProtocolStore protocolStore(String name) {
        InternalStore store = protocolsStore;
        return protocolStores.computeIfAbsent(
                name, key -> store == null ? new MemoryProtocolStore() : store.protocolStore(key));
    }

    Subscription add(HostProtocol protocol) {
        Runnable remove = protocols.add(protocol, protocolHost);
        protocolsChanged();
        return closing(() -> {
            remove.run();
            protocolsChanged();
        });
    }

    void withdraw(String protocolId) {
        InboundStreamHandler handler = protocols.service(protocolId);
        if (handler != null && protocols.remove(protocolId, handler)) {
            protocolsChanged();
        }
    }

    private static Subscription closing(Runnable action) {
        return new Subscription() {
            @Override
            public long dropped() {
                return 0;
            }

            @Override
            public void close() {
                action.run();
            }
        };
    }

    void protocolsChanged() {
        self.protocols(protocols.ids());
        links.hostLoop().execute(this::hostChanged);
    }

    /** Adds a listener that receives all events in order on the host's event loop and must not block. */
    public Subscription onEvent(Consumer<? super ConnectionEvent> listener) {
        listeners.add(listener);
        return closing(() -> listeners.remove(listener));
    }

    /**
     * Returns an existing connection, or dials a new one and blocks until it is established.
     *
     * @param peer the expected peer, or empty to accept any peer
     * @throws PeerException with {@code UNREACHABLE} and the result of each attempt, {@code BAD_ADDRESS} or
     *     {@code TIMEOUT}
     */
    public Connection connect(Optional<PeerId> peer, List<Multiaddr> to, boolean forceNew, Duration timeout) {
        if (closed) {
            throw new PeerException(
                    PeerException.Code.CLOSED, "the local peer is closed, so it can no longer be used; open a new one");
        }
        try {
            return swarm.connect(peer, to, forceNew, timeout);
        } catch (PeerException e) {
            observers().connectFailed(e);
            throw e;
        }
    }

    /**
     * Drops a peer's connections, and neither dials nor accepts it for the given duration. A zero duration lifts the
     * ban.
     */
    public void ban(PeerId peer, Duration duration) {
        swarm.submit(new SwarmInput.Ban(peer, duration.toNanos()));
    }

    /** Sets a connection manager tag for a peer. */
    public void tag(PeerId peer, String name, int value, boolean protect) {
        swarm.submit(new SwarmInput.Tag(peer, name, value, protect));
    }

    /** Returns the established connections, oldest first. */
    public List<Connection> connections() {
        return List.copyOf(swarm.connections().all());
    }

    /** Returns the counters of the host, its links, its resources, the swarm and mDNS. */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = new TreeMap<>();
        counts.forEach((name, value) -> all.put("host." + name, value));
        if (undelivered.get() > 0) {
            all.put("host.undelivered-bytes", undelivered.get());
        }
        links.world().counters().forEach((name, value) -> all.put("links." + name, value));
        swarm.resources().forEach((name, value) -> all.put("resources." + name, value));
        all.putAll(swarm.counters());
        LocalDiscovery activeDiscovery = discovery;
        if (activeDiscovery != null) {
            activeDiscovery.counters().forEach((name, value) -> all.put("mdns." + name, value));
        }
        return all;
    }

    /**
     * Closes all streams and connections gracefully, and then releases everything else. It waits as long as remote
     * peers accept the written data. Undelivered data is counted and reported.
     */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        swarm.end();
        LocalDiscovery activeDiscovery = discovery;
        if (activeDiscovery != null) {
            activeDiscovery.close();
        }
        hostAddresses.listeners().forEach(Listening::close);
        long before = undelivered.get();
        new GracefulShutdown(swarm.connections(), handlers, changed, inFlight, links.hostLoop()::nowNs).run(protocols);
        links.hostLoop().execute(() -> {
            hostAddresses.stop();
            protocols.end();
        });
        if (options.peerOptions().store() != null) {
            swarm.persistBook();
        }
        links.world().close();
        // The budget outlives this host, and must not retain it through streams that were never closed.
        backlogs.forget();
        swarm.closed();
        long lost = undelivered.get() - before;
        inFlight.closed();
        if (lost > 0) {
            driver.warn(
                    lost + " bytes were not delivered before this peer closed",
                    "a remote peer stopped reading or disconnected");
        }
    }

    // ---- for this package ----

    HostOptions options() {
        return options;
    }

    /**
     * Returns the setup for a new connection. Runs on the link's event loop.
     *
     * @param only the single security protocol to propose, or empty to negotiate among all at the cost of a round trip
     */
    ConnectionSetup setup(
            LinkLoop loop, boolean dialer, Optional<String> only, Optional<PeerId> expected, long timeoutNs) {
        return setup(credentials, protocols::serves, loop, dialer, only, expected, timeoutNs);
    }

    /**
     * Returns a setup with a throwaway identity and no protocols, so that the dialed peer does not mistake it for a
     * connection to this host.
     */
    ConnectionSetup anonymousSetup(LinkLoop loop, PeerId expected) {
        HandshakeCredentials throwaway =
                new HandshakeCredentials(Identity.ofSeed(Bytes.wrap(HandshakeSecrets.draw(loop.random()))), verified);
        return setup(
                throwaway,
                id -> false,
                loop,
                true,
                Optional.empty(),
                Optional.of(expected),
                ConnectionSetup.UPGRADE_NS);
    }

    private ConnectionSetup setup(
            HandshakeCredentials as,
            Predicate<String> serves,
            LinkLoop loop,
            boolean dialer,
            Optional<String> only,
            Optional<PeerId> expected,
            long timeoutNs) {
        List<ConnectionSetup.Security> security = new ArrayList<>();
        for (String name : only.map(List::of).orElse(this.security.ours())) {
            security.add(as.security(name, loop, dialer, expected, timeoutNs));
        }
        return new ConnectionSetup(
                dialer, security, serves, options.peerOptions().yamux(), timeoutNs);
    }

    /** Asks the application's connection gate. A gate that throws has refused. */
    boolean gatePermits(Multiaddr address, Optional<PeerId> peer, boolean outbound) {
        try {
            return options.peerOptions().gate().permits(address, peer, outbound);
        } catch (RuntimeException e) {
            count("gate-failed");
            failures.report("the connection gate", e);
            return false;
        }
    }

    WaitPoint waitPoint() {
        return driver.waitPoint();
    }

    YamuxConfig yamux() {
        return options.peerOptions().yamux();
    }

    Duration openTimeout() {
        return OPEN_TIMEOUT;
    }

    TransportRegistry transports() {
        return links;
    }

    ProtocolRegistry protocols() {
        return protocols;
    }

    /** Returns the cache of verified peer records. */
    PeerRecordCache records() {
        return records;
    }

    /** Returns the current version of this host's identify information. */
    int selfVersion() {
        return self.version();
    }

    /** Registers a handler for one of the host's own protocols, replacing any earlier one. */
    void serve(String protocol, InboundStreamHandler service) {
        protocols.replace(protocol, service);
    }

    @Nullable
    InboundStreamHandler service(String protocol) {
        return protocols.service(protocol);
    }

    void serve(ApplicationStream stream, StreamHandler handler) {
        handlers.serve(stream, handler);
    }

    FailureReporter failures() {
        return failures;
    }

    /** Counts bytes that were written to a connection but not delivered before it ended. */
    void undelivered(long bytes) {
        undelivered.addAndGet(bytes);
        inFlight.undelivered(bytes);
    }

    /** Starts the protocols on a new connection. Runs on the connection's event loop. */
    void opened(HostedConnection connection) {
        identify.opened(connection);
        protocols.opened(connection);
    }

    void identified(HostedConnection connection, Connection.Identified identified, boolean pushed) {
        swarm.identified(connection, identified);
        publishEvent(new ConnectionEvent.Identified(connection, identified, pushed));
    }

    void identifyFailed(HostedConnection connection) {
        swarm.identifyFailed(connection);
    }

    void streamOpened(HostedStream stream) {
        publishEvent(new ConnectionEvent.StreamOpened(stream.connection(), stream.protocol(), stream.outbound()));
    }

    void streamClosed(HostedStream stream, String code) {
        if (stream.claimCloseReport()) {
            publishEvent(
                    new ConnectionEvent.StreamClosed(stream.connection(), stream.protocol(), stream.outbound(), code));
        }
    }

    HostedConnection forNewStreams(HostedConnection requested) {
        return swarm.connections().forNewStreams(requested);
    }

    /**
     * Delivers an event to the listeners. May be called on any event loop. Delivery goes through the host's event loop,
     * so a connection's events stay behind its {@code Opened} event.
     */
    void publishEvent(ConnectionEvent event) {
        if (listeners.isEmpty()) {
            return;
        }
        if (links.hostLoop().inLoop()) {
            deliver(event);
        } else {
            links.hostLoop().execute(() -> deliver(event));
        }
    }

    /** A listener's exception does not affect the connection, other listeners or the event loop. */
    private void deliver(ConnectionEvent event) {
        for (Consumer<? super ConnectionEvent> listener : listeners) {
            try {
                listener.accept(event);
            } catch (RuntimeException e) {
                count("listener-failed");
                failures.report("a listener for connections", e);
            }
        }
    }

    /** Reports a refusal or an eviction. May be called on any event loop. */
    void reached(Limit limit) {
        options.problems().limits().reached(limit, links.hostLoop().nowNs());
    }

    void streamEvicted() {
        count("stream-evicted");
        reached(MemoryLimits.stalledStream(budgets.get(HeapBudgets.Use.BACKLOGS)));
    }

    void count(String code) {
        counts.merge(code, 1L, Long::sum);
    }

    /** Wakes the threads that wait for the set of connections to change. */
    void connectionsChanged() {
        changed.signal();
    }
}
