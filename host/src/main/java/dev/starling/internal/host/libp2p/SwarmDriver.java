package dev.starling.internal.host.libp2p;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.connect.ConnectRequest;
import dev.starling.internal.host.driver.MachineDriver;
import dev.starling.internal.host.libp2p.identify.IdentifyRecorder;
import dev.starling.internal.host.libp2p.resources.ConnectionPriorities;
import dev.starling.internal.host.libp2p.resources.ConnectionResources;
import dev.starling.internal.host.libp2p.resources.UsageReporter;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.transport.ConnectionAcceptor;
import dev.starling.internal.host.transport.DialMode;
import dev.starling.internal.host.transport.TransportConnection;
import dev.starling.internal.libp2p.discovery.MdnsEvent;
import dev.starling.internal.libp2p.peerstore.DefaultPeerBook;
import dev.starling.internal.libp2p.peerstore.PeerBookConfig;
import dev.starling.internal.libp2p.resources.ConnectionScope;
import dev.starling.internal.libp2p.swarm.ConnectionSetup;
import dev.starling.internal.libp2p.swarm.SwarmInput;
import dev.starling.internal.libp2p.swarm.SwarmMachine;
import dev.starling.internal.libp2p.swarm.SwarmOutput;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.Connection;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.ConnectionGate;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.PeerSearch;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Drives the swarm state machine and performs its outputs: it starts and cancels dials, and admits, establishes and
 * drops connections. Everything runs on the host's event loop unless a method states otherwise.
 */
final class SwarmDriver implements ConnectionAcceptor, ConnectionLifecycleListener {
    private static final String GATED = SwarmInput.GATED;

    private final Libp2pHost host;
    private final TransportRegistry links;
    private final LinkLoop home;
    private final DefaultPeerBook book = new DefaultPeerBook(PeerBookConfig.DEFAULT);
    private final SwarmMachine machine;
    private final MachineDriver<SwarmInput, SwarmOutput> driver;
    private final Map<Long, Dialing> dials = new HashMap<>();
    /**
     * The dials that are repeated with all security protocols if the remote peer no longer supports the proposed one.
     */
    private final Map<Long, SecurityProposal> attempts = new HashMap<>();
    /** All connections that have a link, including those still in their handshake. */
    private final Map<Long, HostedConnection> live = new HashMap<>();

    private final EstablishedConnections established = new EstablishedConnections();

    private final ConnectionGate gate;
    private final ConnectionResources connectionResources;
    private final SecurityProtocolCache securityCache;
    private final HandshakeTimeouts handshakeTimeouts = new HandshakeTimeouts();

    private final ConnectionPriorities priorities;
    private final ConnectRequests requests;
    private final PeerBookPersister bookPersister;
    private final BootstrapDialer bootstrap;
    private final @Nullable OutboundOnly outboundOnly;
    final MdnsPeerTracker mdnsPeers;
    private final AtomicLong inbound = new AtomicLong();
    private final AtomicLong queuedInputs = new AtomicLong();

    SwarmDriver(Libp2pHost host, TransportRegistry links, HostOptions options) {
        this.host = host;
        this.links = links;
        home = links.hostLoop();
        machine = new SwarmMachine(
                options.identity().peerId(), options.peerOptions().swarm(), book, links::dials);
        gate = host::gatePermits;
        connectionResources = new ConnectionResources(options.peerOptions().resources(), host::reached);
        securityCache = host.security;
        requests = new ConnectRequests(
                host,
                book,
                this::bootstrap,
                this::feed,
                peer -> machine.connection(peer).isPresent(),
                this::search);
        bookPersister = new PeerBookPersister(book, options.peerOptions().store(), home);
        mdnsPeers = new MdnsPeerTracker(
                options.peerOptions().dialMdnsPeers(),
                home,
                book,
                peer -> established.open(peer) != null,
                requests::submit);
        bootstrap = new BootstrapDialer(
                options.peerOptions().libp2pBootstrap(),
                options.peerOptions().rememberedAddresses(),
                options.peerOptions().bootstrapRedialThreshold(),
                options.peerOptions().wrongBootstrapListener(),
                options.problems(),
                new BootstrapDialer.HostServices(
                        home,
                        requests.resolver(),
                        book,
                        established::size,
                        peer -> established.open(peer) != null,
                        requests::submit,
                        this::dialed));
        priorities = new ConnectionPriorities(
                options.peerOptions().swarm(), host::reached, machine, live::get, bootstrap::includes, this::feed);
        outboundOnly = options.peerOptions().outboundOnly()
                ? new OutboundOnly(home, established.all(), bootstrap, requests::isSearching, requests::submit)
                : null;
        driver = MachineDriver.immediate(home, machine, () -> feed(new SwarmInput.Tick()), this::out);
    }

    private void feed(SwarmInput input) {
        driver.call(env -> {
            host.observers().swarmInput(input);
            machine.handle(input, env);
        });
    }

    /** Runs a task on the host's event loop, immediately if the caller is already on it. */
    private void onHostLoop(Runnable task) {
        if (home.inLoop()) {
            task.run();
        } else {
            home.execute(task);
        }
    }

    private void out(SwarmOutput output) {
        host.observers().swarmOutput(output);
        priorities.onOutput(output);
        switch (output) {
            case SwarmOutput.Dial dial ->
                dial(securityCache.propose(dial, host.transports().isHolePunching(dial.address())));
            case SwarmOutput.Admit(long link) -> with(link, this::admit);
            case SwarmOutput.Keep keep -> with(keep.link(), this::establish);
            case SwarmOutput.Drop(long link, String code, String reason) -> drop(link, code, reason);
            case SwarmOutput.Reached(long token, long link) -> reached(token, live.get(link));
            case SwarmOutput.Unreachable unreachable ->
                requests.unreachable(unreachable.token(), unreachable.reason(), unreachable.attempts());
            case SwarmOutput.Presence(PeerId peer, boolean connected) ->
                host.protocols().presence(peer, connected);
        }
    }

    private void reached(long token, @Nullable HostedConnection connection) {
        if (connection != null) {
            machine.connection(connection.remote()).map(live::get).ifPresent(established::prefer);
        }
        requests.reached(token, connection == null ? null : connection.successor());
    }

    private void admit(HostedConnection connection) {
        long number = connection.number();
        Multiaddr remote = connection.remoteAddress();
        if (!gate.permits(remote, Optional.empty(), false)) {
            refuse(connection, GATED, "the application's connection gate rejected the connection from " + remote);
            return;
        }
        connectionResources
                .reserve(number, true, remote)
                .ifPresentOrElse(
                        reason -> refuse(connection, ConnectionResources.CODE, reason), () -> begin(connection));
    }

    /** Rejects a connection because of a local decision. */
    private void refuse(HostedConnection connection, String code, String reason) {
        drop(connection.number(), code, reason);
        feed(new SwarmInput.Gone(connection.number(), code, reason));
    }

    private void begin(HostedConnection connection) {
        ConnectionScope scope = connectionResources.of(connection.number());
        if (scope != null) {
            on(connection, () -> connection.begin(scope));
        }
    }

    private void with(long link, Consumer<HostedConnection> action) {
        HostedConnection connection = live.get(link);
        if (connection != null) {
            action.accept(connection);
        }
    }

    private static void on(HostedConnection connection, Runnable task) {
        connection.loop().execute(task);
    }

    // ---- dialing ----

    private void dial(SecurityProposal attempt) {
        long number = attempt.number();
        if (!gate.permits(attempt.address(), attempt.expected(), true)) {
            feed(new SwarmInput.Gone(number, GATED, "the application's connection gate rejected this address"));
            return;
        }
        Optional<String> refusal = connectionResources.reserve(number, false, attempt.address());
        if (refusal.isPresent()) {
            feed(new SwarmInput.Gone(number, ConnectionResources.CODE, refusal.get()));
            return;
        }
        Dialing dialing = links.dial(
                attempt.expected().map(attempt.address()::withPeerId).orElse(attempt.address()),
                links.chosenMode(attempt.address())
                        .orElse(requests.isTrusted(attempt.address()) ? DialMode.Kind.USUAL : DialMode.Kind.UNTRUSTED),
                transport -> arrived(attempt, transport),
                (code, reason) -> {
                    if (dials.remove(number) != null) {
                        connectionResources.release(number);
                        feed(new SwarmInput.Gone(number, code, reason));
                    }
                });
        dials.put(number, dialing);
    }

    /** Handles a successfully dialed connection. Runs on its event loop. */
    private HostedConnection arrived(SecurityProposal attempt, TransportConnection transport) {
        long number = attempt.number();
        long limitNs = handshakeTimeouts.limitNs(
                transport.remoteAddress(), transport.loop().nowNs());
        HostedConnection connection = new HostedConnection(
                host,
                number,
                transport,
                host.setup(transport.loop(), true, attempt.only(), attempt.expected(), limitNs),
                this);
        home.execute(() -> {
            if (dials.remove(number) == null) {
                on(connection, () -> connection.abort("cancelled", "the dial was cancelled"));
                return;
            }
            if (connection.hasEnded()) {
                connectionResources.release(number);
                feed(new SwarmInput.Gone(number, "ended-early", "the connection ended at once"));
                return;
            }
            live.put(number, connection);
            if (securityCache.several()) {
                attempts.put(number, attempt);
            }
            feed(new SwarmInput.Arrived(number));
            begin(connection);
        });
        return connection;
    }

    /** Handles an inbound connection. Runs on its event loop. */
    @Override
    public HostedConnection accepted(TransportConnection transport) {
        long number = 2 * inbound.incrementAndGet();
        boolean holePunch = host.transports().isHolePunching(transport.remoteAddress());
        ConnectionSetup setup =
                host.setup(transport.loop(), holePunch, Optional.empty(), Optional.empty(), ConnectionSetup.UPGRADE_NS);
        HostedConnection connection = new HostedConnection(host, number, transport, setup, this);
        home.execute(() -> {
            if (connection.hasEnded()) {
                return;
            }
            live.put(number, connection);
            feed(new SwarmInput.Incoming(number, transport.remoteAddress()));
        });
        return connection;
    }

    @Override
    public void reached(Limit limit) {
        host.reached(limit);
    }

    // ---- connection lifecycle ----

    @Override
    public void secured(HostedConnection connection) {
        onHostLoop(() -> {
            attempts.remove(connection.number());
            if (connection.outbound()) {
                securityCache.put(connection.remoteAddress(), connection.remote(), connection.security());
            }
            if (!gate.permits(connection.remoteAddress(), Optional.of(connection.remote()), connection.outbound())) {
                refuse(
                        connection,
                        GATED,
                        "the application's connection gate rejected the connection with " + connection.remote());
                return;
            }
            feed(new SwarmInput.Secured(connection.number(), connection.remote()));
        });
    }

    @Override
    public void ended(HostedConnection connection, String code, String reason) {
        onHostLoop(() -> {
            if (live.remove(connection.number()) == null) {
                return;
            }
            connectionResources.release(connection.number());
            SwarmInput.Gone gone = new SwarmInput.Gone(connection.number(), code, reason);
            Optional<SecurityProposal> attempt = Optional.ofNullable(attempts.remove(connection.number()));
            Optional<SecurityProposal> retry = attempt.flatMap(failed -> securityCache.retry(failed, gone));
            if (retry.isPresent()) {
                dial(retry.get());
                return;
            }
            if (established.remove(connection.number())) {
                host.publishEvent(new ConnectionEvent.Closed(connection, code, reason));
                removed(connection);
                mdnsPeers.dialLater(connection.remote());
            } else if (!connection.outbound()) {
                host.publishEvent(new ConnectionEvent.Refused(connection.remoteAddress(), code, reason));
            } else if (CloseCode.TIMEOUT.isAtAnyLayer(code)) {
                handshakeTimeouts.exceeded(connection.remoteAddress(), home.nowNs());
            }
            host.count("over-" + code);
            // If the peer has no Noise to fall back to, the caller needs to learn why TLS has failed.
            feed(attempt.flatMap(SecurityProposal::tlsFailure)
                    .filter(tls -> code.startsWith(CloseCode.SECURITY_PREFIX))
                    .orElse(gone));
        });
    }

    @Override
    public void usageChanged(HostedConnection connection) {
        home.execute(() -> {
            UsageReporter.Usage usage = connection.streams.usage.take();
            machine.setSuperseded(connection.number(), connection.handover.isSuperseded());
            feed(new SwarmInput.Streams(connection.number(), usage.streams()));
            if (connection.streams.usage.hasServedApplication()) {
                priorities.markUsed(connection);
            }
            if (!usage.needed()) {
                machine.markExpendable(connection.number());
            }
        });
    }

    @Override
    public void closing(HostedConnection connection) {
        onHostLoop(() -> feed(new SwarmInput.Leaving(connection.number())));
    }

    @Override
    public void draining(HostedConnection connection) {
        established.beginDraining(connection);
    }

    @Override
    public void linkClosed(HostedConnection connection) {
        if (established.endDraining(connection)) {
            host.connectionsChanged();
        }
    }

    private void establish(HostedConnection connection) {
        established.add(connection);
        requests.connectionOpened(connection);
        host.publishEvent(new ConnectionEvent.Opened(connection));
        connection.admit(() -> host.opened(connection));
        changed();
    }

    private void removed(HostedConnection connection) {
        requests.connectionIdentified(connection);
        changed();
        if (established.open(connection.remote()) != null) {
            host.protocols().partialDisconnect(connection);
        }
    }

    private void drop(long link, String code, String reason) {
        attempts.remove(link);
        connectionResources.release(link);
        Dialing dialing = dials.remove(link);
        if (dialing != null) {
            dialing.cancel();
        }
        HostedConnection connection = live.remove(link);
        if (connection == null) {
            return;
        }
        host.count("dropped-" + code);
        // The protocols hear of the loss before the connection's own loop aborts it.
        connection.open = false;
        Optional<ConnectionEvent> end = Optional.empty();
        if (established.remove(link)) {
            end = Optional.of(new ConnectionEvent.Closed(connection, code, reason));
            removed(connection);
        } else if (!connection.outbound()) {
            end = Optional.of(new ConnectionEvent.Refused(connection.remoteAddress(), code, reason));
        }
        Optional<ConnectionEvent> last = end;
        on(connection, () -> {
            // The events for the streams precede the event for the connection.
            connection.abort(code, reason);
            last.ifPresent(host::publishEvent);
        });
    }

    /** Adds a remote peer's identify information to the peer store and notifies the protocols. */
    void identified(HostedConnection connection, Identified identified) {
        home.execute(() -> {
            IdentifyRecorder.record(
                    connection.remote(),
                    ConnectRequests.addressSource(connection),
                    identified,
                    book,
                    host.records(),
                    home.nowNs());
            bookPersister.changed();
            priorities.onIdentified(connection);
            host.protocols().identified(connection, identified);
            requests.connectionIdentified(connection);
        });
    }

    /** Stops waiting for a connection's identify information. May be called from any thread. */
    void identifyFailed(HostedConnection connection) {
        home.execute(() -> requests.connectionIdentified(connection));
    }

    /** Passes the peer store to {@code use} and schedules it to be persisted. */
    void useBook(Consumer<? super PeerBook> use) {
        use.accept(book);
        bookPersister.changed();
    }

    /** Sets the listen addresses and starts bootstrapping. */
    void begin(List<Multiaddr> addresses) {
        listens(addresses);
        bootstrap.begin();
    }

    /** Updates the swarm with this host's own addresses. */
    void listens(List<Multiaddr> addresses) {
        feed(new SwarmInput.Listens(addresses));
    }

    /** Performs a dial-back, which tests whether a peer can be dialed at an address. */
    void dialBack(PeerId peer, Multiaddr address, Duration timeout, ProtocolHost.ConnectCallback answer) {
        new DialBackConnection(host, connectionResources, home, 2 * inbound.incrementAndGet(), peer, answer)
                .begin(host.transports(), address, timeout);
    }

    ConnectRequests requests() {
        return requests;
    }

    /** Implements {@link dev.starling.internal.host.spi.InternalHost#redial}. */
    Runnable redial(PeerId peer, List<Multiaddr> to, long timeoutNs) {
        long token = requests.nextToken();
        feed(new SwarmInput.Redial(new SwarmInput.Connect(token, Optional.of(peer), to, true, timeoutNs)));
        return () -> feed(new SwarmInput.GiveUp(token));
    }

    /** Handles an mDNS event. */
    void onMdnsEvent(MdnsEvent event) {
        mdnsPeers.onEvent(event);
        bookPersister.changed();
    }

    boolean isValued(PeerId peer) {
        return machine.isValued(peer);
    }

    BootstrapDialer bootstrap() {
        return bootstrap;
    }

    private void search(PeerSearch search) {
        if (outboundOnly != null) {
            outboundOnly.resume();
        }
        bootstrap.hurry();
        host.protocols().search(search);
    }

    /** Called when a round of bootstrap dials has finished. */
    private void dialed() {
        requests.reevaluate();
        if (requests.isSearching()) {
            bootstrap.hurry();
        }
    }

    /** Called when the set of connections has changed. */
    private void changed() {
        host.connectionsChanged();
        bootstrap.reschedule();
        bookPersister.changed();
    }

    /** Stops bootstrapping and dialing mDNS peers. May be called from any thread. */
    void end() {
        home.execute(() -> {
            bootstrap.stop();
            mdnsPeers.stop();
            if (outboundOnly != null) {
                outboundOnly.stop();
            }
        });
    }

    // ---- any thread ----

    /** Restores the peer store of the previous run. */
    void restore(Bytes snapshot) {
        home.execute(() -> bookPersister.restore(snapshot));
    }

    /** Passes a snapshot of the peer store to persistent storage, and blocks until that is done. */
    void persistBook() {
        bookPersister.writeAndWait(host.waitPoint());
    }

    void submit(SwarmInput input) {
        queuedInputs.incrementAndGet();
        home.execute(() -> {
            feed(input);
            priorities.checkTags();
            queuedInputs.decrementAndGet();
        });
    }

    Connection connect(Optional<PeerId> peer, List<Multiaddr> to, boolean forceNew, Duration timeout) {
        // A request must not overtake an earlier ban.
        boolean asks =
                forceNew || queuedInputs.get() > 0 || Thread.currentThread().isInterrupted();
        HostedConnection known = asks || peer.isEmpty() ? null : established.reuse(peer.get());
        HostedConnection connection =
                known != null ? known : awaitConnection(new ConnectRequest(peer, to, timeout.toNanos()), forceNew);
        OutboundOnly targets = outboundOnly;
        if (targets != null) {
            home.execute(() -> targets.add(connection));
        }
        return connection;
    }

    private HostedConnection awaitConnection(ConnectRequest plain, boolean forceNew) {
        ConnectRequest request = (forceNew ? plain.with(ConnectRequest.Option.NEW_CONNECTION) : plain)
                .with(ConnectRequest.Option.TRUSTED);
        return new BlockingConnect(host, book, bootstrap, request, priorities::markUsed).run(requests);
    }

    EstablishedConnections connections() {
        return established;
    }

    /** Collects the counters of the components on the host's event loop, and blocks for the result. */
    SortedMap<String, Long> counters() {
        Pending<SortedMap<String, Long>> answer = new DefaultPending<>(host.waitPoint());
        links.world().inspectHost(() -> {
            SortedMap<String, Long> all = new TreeMap<>();
            machine.counters().forEach((name, value) -> all.put("swarm." + name, value));
            established.counters(all);
            bootstrap.counters(all);
            mdnsPeers.counters(all);
            bookPersister.counters(all);
            all.put("names.running", (long) requests.resolver().running());
            answer.complete(all);
        });
        return answer.await(Duration.ofSeconds(5)).orElseGet(TreeMap::new);
    }

    /** Returns the resource usage of connections and streams, and the number of refusals. */
    SortedMap<String, Long> resources() {
        return connectionResources.usage();
    }

    /** Fails all pending requests after the world has closed the links. */
    void closed() {
        requests.closed(new PeerException(
                PeerException.Code.CLOSED, "the local peer is closed, so it can no longer be used; open a new one"));
    }
}
