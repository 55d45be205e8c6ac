package dev.starling.peer.streams;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.PathDelay;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import dev.starling.peer.Pending;
import dev.starling.peer.Shelf;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.Subscription;
import dev.starling.peer.host.Uninterrupted;
import dev.starling.peer.host.WaitPoint;
import dev.starling.peer.host.WorldDriver;
import dev.starling.peer.link.LinkDriver;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.Listening;
import dev.starling.peer.link.LocalDiscovery;
import dev.starling.peer.protocol.DatagramDoor;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.streams.known.OpenedRecords;
import dev.starling.peer.streams.known.VerifiedProofs;
import dev.starling.peer.streams.self.SelfDescription;
import dev.starling.swarm.ConnectionSetup;
import dev.starling.swarm.SwarmInput;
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
 * The libp2p host of one peer: its listening addresses, its connections, and what serves streams. Made at the first use:
 * a peer that speaks SRP only has no host. Any thread, except where a loop is named.
 */
public final class StreamHost implements AutoCloseable {
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(30);
    /** For what protocols say to others than peers at the end. */
    private static final Duration LAST_WORDS = Duration.ofSeconds(2);

    private static final long REACHABLE_POLL_NS = 50_000_000L;

    private static final List<String> SECURITY = List.of("noise", "tls");

    private final HostOptions options;
    private final WorldDriver driver;
    private final Transports links;
    private final HostProtocols protocols;
    private final ProtocolDoor door;
    private final List<Consumer<? super ConnectionEvent>> listeners = new CopyOnWriteArrayList<>();
    private final Map<String, Long> counts = new ConcurrentHashMap<>();
    private final Map<String, Shelf> shelves = new ConcurrentHashMap<>();

    private final OwnAddresses own;
    private final SelfDescription self;
    private final SwarmRun swarm;
    private final WaitPoint changed;
    private final Failures failures;
    private final StreamHandlers handlers;
    private final AtomicLong undelivered = new AtomicLong();
    private final VerifiedProofs verified = new VerifiedProofs();
    private final OpenedRecords records = new OpenedRecords();
    private final Credentials credentials;
    private volatile @Nullable LocalDiscovery discovery;
    private volatile boolean closed;

    /** Nothing runs yet. */
    public StreamHost(HostOptions options, WorldDriver driver) {
        if (options.set().security().isEmpty()
                || !SECURITY.containsAll(options.set().security())) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "security is one or more of " + SECURITY + ", not "
                            + options.set().security());
        }
        this.options = options;
        this.driver = driver;
        PathDelay delay = options.set().pathDelay();
        LinkDriver world = driver.links();
        links = new Transports(delay == null ? world : new DelayedLinks(world, delay), this::protocolFailed);
        listeners.addAll(options.set().listeners());
        own = new OwnAddresses(links.home(), options.set().announced(), this::addressesChanged);
        credentials = new Credentials(options.identity(), verified);
        self = new SelfDescription(options.identity(), options.agent());
        changed = driver.waitPoint();
        failures = new Failures(driver, links.home()::nowNs);
        handlers = new StreamHandlers(driver, failures, this::count);
        swarm = new SwarmRun(this, links, options);
        protocols = new HostProtocols(links, links.home()::execute, this::protocolFailed);
        door = new ProtocolDoor(this, options.identity(), links.home(), links, driver, swarm);
        FirstProtocols.of(self, records, links.home(), driver).forEach(protocol -> protocols.add(protocol, door));
        options.set().protocols().forEach(protocol -> protocols.add(protocol, door));
        options.set().brought().forEach(this::bring);
        protocolsChanged();
        PeerStore store = options.set().store();
        if (store != null) {
            swarm.restore(store.book());
            door.book(links::approachedBefore);
        }
        // Who does not listen has a record too, an empty one: others hold it against older ones.
        links.home().execute(() -> self.addresses(List.of(), links.home().epochMs()));
    }

    /** Where the application speaks the same protocol itself, it is the one that does. */
    private void bring(HostProtocol protocol) {
        try {
            protocols.add(protocol, door);
        } catch (PeerException spoken) {
            count("protocol-left-to-the-application");
        }
    }

    void protocolFailed(String what, RuntimeException cause) {
        count("protocol-failed");
        failures.tell(what, cause);
    }

    /** How protocols use this host. */
    public ProtocolHost protocolHost() {
        return door;
    }

    /**
     * Binds the addresses that the options name, and begins to look for peers where they say so; once.
     *
     * @throws PeerException when one cannot be bound; those before stay bound until {@link #close}
     */
    public void listen() {
        for (Multiaddr address : options.set().streamAddresses()) {
            own.add(links.listen(address, swarm::incoming));
        }
        options.set().defaultStreamAddresses().forEach(this::listenIfPossible);
        own.bind();
        List<Multiaddr> bound = own.bound();
        links.home().execute(() -> {
            own.begin();
            swarm.begin(bound);
        });
        if (options.set().mdns()) {
            LocalDiscovery begun = links.discover(options.identity().peerId(), swarm::heard);
            begun.addresses(bound);
            discovery = begun;
        }
    }

    /** The application has not asked for this listener, so a failure, such as a missing IP family, does not stop the peer. */
    private void listenIfPossible(Multiaddr address) {
        try {
            own.add(links.listen(address, swarm::incoming));
        } catch (PeerException e) {
            count("default-listener-failed");
            driver.warn("other peers cannot connect at " + address, String.valueOf(e.getMessage()));
        }
    }

    /** Starts the protocols for a peer that needs them only to map ports. {@link #listen} may follow later. */
    public void startWithoutListening() {
        links.home().execute(own::begin);
    }

    /** Implements {@link dev.starling.peer.Peer#awaitReachable}. */
    public boolean awaitReachable(Duration timeout) {
        Pending<Boolean> reachable = door.pending();
        links.home().execute(() -> pollReachable(reachable));
        try {
            return reachable.await(timeout).orElse(false);
        } finally {
            // This ends the polling.
            reachable.complete(false);
        }
    }

    private void pollReachable(Pending<Boolean> reachable) {
        if (closed) {
            reachable.fail(new PeerException(PeerException.Code.CLOSED, "the peer is closed"));
        } else if (protocols.makeReachable()) {
            reachable.complete(true);
        } else if (!reachable.isDone()) {
            links.home().timer(() -> pollReachable(reachable)).at(links.home().nowNs() + REACHABLE_POLL_NS);
        }
    }

    /** On the home loop. */
    private void addressesChanged() {
        self.addresses(own.told(), links.home().epochMs());
        swarm.listens(own.bound());
        LocalDiscovery begun = discovery;
        if (begun != null) {
            begun.addresses(own.bound());
        }
        protocols.hostChanged();
    }

    List<DatagramDoor> doors() {
        return options.doors();
    }

    OwnAddresses own() {
        return own;
    }

    List<Multiaddr> addressesFor(Multiaddr observed) {
        return self.addressesFor(observed);
    }

    /** Where others reach this host, with its peer id. */
    public List<Multiaddr> addresses() {
        PeerId id = options.identity().peerId();
        return own.reached().stream().map(address -> address.withPeerId(id)).toList();
    }

    /** Serves a protocol until the subscription is closed. */
    public Subscription handle(String protocol, StreamHandler handler) {
        Service service = new Service.Blocking(handler);
        protocols.serve(protocol, service);
        protocolsChanged();
        return closing(() -> {
            if (protocols.remove(protocol, service)) {
                protocolsChanged();
            }
        });
    }

    Optional<PeerStore> store() {
        return Optional.ofNullable(options.set().store());
    }

    /** The same for the same name, also without a store. */
    Shelf shelf(String name) {
        PeerStore store = options.set().store();
        return shelves.computeIfAbsent(name, key -> store == null ? Shelf.inMemory() : store.shelf(key));
    }

    Subscription add(HostProtocol protocol) {
        Runnable away = protocols.add(protocol, door);
        protocolsChanged();
        return closing(() -> {
            away.run();
            protocolsChanged();
        });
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

    private void protocolsChanged() {
        self.protocols(protocols.ids());
        links.home().execute(protocols::hostChanged);
    }

    /** Told of each event, in order and on the home loop; must not block. */
    public Subscription onEvent(Consumer<? super ConnectionEvent> listener) {
        listeners.add(listener);
        return closing(() -> listeners.remove(listener));
    }

    /**
     * A connection: the one that exists, or a new one.
     *
     * @param peer whom it must be; empty takes whoever answers
     * @throws PeerException with {@code UNREACHABLE} and what became of each address, {@code BAD_ADDRESS}, {@code TIMEOUT}
     */
    public Connection connect(Optional<PeerId> peer, List<Multiaddr> to, boolean anew, Duration timeout) {
        if (closed) {
            throw new PeerException(PeerException.Code.CLOSED, "the peer is closed");
        }
        return swarm.connect(peer, to, anew, timeout);
    }

    /** Neither dials nor admits the peer for so long, and drops its connections; a duration of 0 lifts it. */
    public void ban(PeerId peer, Duration duration) {
        swarm.tell(new SwarmInput.Ban(peer, duration.toNanos()));
    }

    /** The application's regard for a peer. */
    public void tag(PeerId peer, String name, int value, boolean protect) {
        swarm.tell(new SwarmInput.Tag(peer, name, value, protect));
    }

    /** Connections that are secure and kept, oldest first. */
    public List<Connection> connections() {
        return List.copyOf(swarm.kept());
    }

    /** The swarm's counters, the world's, and those of failed protocols. */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = new TreeMap<>();
        counts.forEach((name, value) -> all.put("host." + name, value));
        if (undelivered.get() > 0) {
            all.put("host.undelivered-bytes", undelivered.get());
        }
        links.counters().forEach((name, value) -> all.put("links." + name, value));
        swarm.resources().forEach((name, value) -> all.put("resources." + name, value));
        all.putAll(swarm.counters());
        LocalDiscovery begun = discovery;
        if (begun != null) {
            begun.counters().forEach((name, value) -> all.put("mdns." + name, value));
        }
        return all;
    }

    /**
     * Ends what is open in order, then everything else. What was written is waited for while the other sides take it; what they
     * do not take is counted and told.
     */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        swarm.end();
        LocalDiscovery begun = discovery;
        if (begun != null) {
            begun.close();
        }
        own.listenings().forEach(Listening::close);
        long before = undelivered.get();
        List<Pending<Boolean>> last = protocols.leave();
        new Farewell(swarm, handlers, changed).say();
        last.forEach(said -> Uninterrupted.get(() -> said.await(LAST_WORDS)));
        links.home().execute(() -> {
            own.stop();
            protocols.end();
        });
        if (options.set().store() != null) {
            swarm.keepBook();
        }
        links.close();
        swarm.closed();
        long lost = undelivered.get() - before;
        if (lost > 0) {
            driver.warn(
                    lost + " bytes were not delivered before this peer closed",
                    "a remote peer stopped reading or disconnected");
        }
    }

    // ---- for this package ----

    /**
     * What a connection starts from; on the link's loop.
     *
     * @param only the one security protocol to be proposed; empty for all, at the price of a round trip
     */
    ConnectionSetup setup(LinkLoop loop, boolean dialer, Optional<String> only, Optional<PeerId> expected) {
        return setup(credentials, protocols::serves, loop, dialer, only, expected);
    }

    /** As somebody who is nobody, and serves nothing: whoever is dialed takes it for no connection with this host. */
    ConnectionSetup unnamed(LinkLoop loop, PeerId expected) {
        Credentials nobody = new Credentials(Identity.generate(loop.random()), verified);
        return setup(nobody, id -> false, loop, true, Optional.empty(), Optional.of(expected));
    }

    private ConnectionSetup setup(
            Credentials as,
            Predicate<String> serves,
            LinkLoop loop,
            boolean dialer,
            Optional<String> only,
            Optional<PeerId> expected) {
        List<ConnectionSetup.Security> security = new ArrayList<>();
        for (String name : only.map(List::of).orElse(options.set().security())) {
            security.add(as.security(name, loop, dialer, expected));
        }
        return new ConnectionSetup(dialer, security, serves, options.set().yamux(), ConnectionSetup.UPGRADE_NS);
    }

    WaitPoint waitPoint() {
        return driver.waitPoint();
    }

    Duration openTimeout() {
        return OPEN_TIMEOUT;
    }

    Transports transports() {
        return links;
    }

    HostProtocols protocols() {
        return protocols;
    }

    /** Signed records of others, each opened once. */
    OpenedRecords records() {
        return records;
    }

    /** Which state of this host others are told of now. */
    int selfVersion() {
        return self.version();
    }

    /** Serves a protocol of the host itself, in place of what served it before. */
    void serve(String protocol, Service service) {
        protocols.replace(protocol, service);
    }

    @Nullable
    Service service(String protocol) {
        return protocols.service(protocol);
    }

    void serve(HostedStream stream, StreamHandler handler) {
        handlers.serve(stream, handler);
    }

    Failures failures() {
        return failures;
    }

    /** So many bytes were written to a connection that is over, and have not been delivered. */
    void undelivered(long bytes) {
        undelivered.addAndGet(bytes);
    }

    void identified(HostedConnection connection, Connection.Identified identified, boolean pushed) {
        swarm.identified(connection, identified);
        tell(new ConnectionEvent.Told(connection, identified, pushed));
    }

    void streamOpened(HostedStream stream) {
        tell(new ConnectionEvent.StreamOpened(stream.connection(), stream.protocol(), stream.outbound()));
    }

    void streamClosed(HostedStream stream, String code) {
        if (stream.tellOnce()) {
            tell(new ConnectionEvent.StreamClosed(stream.connection(), stream.protocol(), stream.outbound(), code));
        }
    }

    /** The direct connection with the same peer that has come beside one over a relay; new streams go there. */
    @Nullable
    HostedConnection insteadOf(HostedConnection connection) {
        return connection.relayed() ? swarm.direct(connection.remote()) : null;
    }

    /** From any loop: by way of the home loop, what a connection's loop tells stays behind what came of the connection. */
    void tell(ConnectionEvent event) {
        if (listeners.isEmpty()) {
            return;
        }
        if (links.home().inLoop()) {
            listeners.forEach(listener -> tell(listener, event));
        } else {
            links.home().execute(() -> listeners.forEach(listener -> tell(listener, event)));
        }
    }

    /** What a listener throws is its own affair, not that of the connection, of other listeners or of the loop. */
    private void tell(Consumer<? super ConnectionEvent> listener, ConnectionEvent event) {
        try {
            listener.accept(event);
        } catch (RuntimeException e) {
            count("listener-failed");
            failures.tell("a listener for connections", e);
        }
    }

    void count(String code) {
        counts.merge(code, 1L, Long::sum);
    }

    /** Somebody may wait for the set of connections to change. */
    void connectionsChanged() {
        changed.signal();
    }

    List<Multiaddr> bootstrap() {
        return options.set().streamBootstrap();
    }
}
