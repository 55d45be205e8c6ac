package dev.starling.internal.host.libp2p;

import dev.starling.config.YamuxConfig;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.Mailbox;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.WorldDriver;
import dev.starling.internal.host.connect.ConnectFailure;
import dev.starling.internal.host.connect.ConnectRequest;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.flow.ListenIp;
import dev.starling.internal.host.link.Resolving;
import dev.starling.internal.host.link.TextLink;
import dev.starling.internal.host.link.TxtRecords;
import dev.starling.internal.host.names.RepeatedLookup;
import dev.starling.internal.host.observe.PeerObservers;
import dev.starling.internal.host.problems.ProblemLog;
import dev.starling.internal.host.protocol.MappableSocket;
import dev.starling.internal.host.protocol.TextStreams;
import dev.starling.internal.host.serving.Alarms;
import dev.starling.internal.host.serving.InFlight;
import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.host.spi.ApplicationStream;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.host.spi.InternalProtocolStore;
import dev.starling.internal.host.transport.ConnectionAcceptor;
import dev.starling.internal.host.transport.ConnectionTransport;
import dev.starling.internal.host.transport.DialMode;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import dev.starling.peer.Pending;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.Listening;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link InternalHost}, which exposes a host to its protocols. */
record DefaultProtocolHost(
        Libp2pHost host,
        Identity identity,
        LinkLoop eventLoop,
        TransportRegistry links,
        WorldDriver driver,
        SwarmDriver swarm,
        Alarms alarms)
        implements InternalHost {
    @Override
    public ListenIp listenIp() {
        return links.world().listenIp();
    }

    @Override
    public ProblemLog problems() {
        return swarm.bootstrap().log();
    }

    @Override
    public void hide(String prefix, BiPredicate<String, PeerId> visible) {
        host.protocols().hide(prefix, visible);
        host.protocolsChanged();
    }

    @Override
    public Runnable restrict(String id, Predicate<PeerId> allowed, Consumer<PeerId> refused) {
        return host.protocols().restrict(id, allowed, refused);
    }

    @Override
    public PeerObservers observers() {
        return host.observers();
    }

    @Override
    public boolean isSimulated() {
        return links.world().isSimulated();
    }

    @Override
    public Linger linger() {
        return host.options().linger();
    }

    @Override
    public InFlight inFlight() {
        return host.inFlight();
    }

    @Override
    public Runnable interrupter() {
        return driver.interrupter();
    }

    @Override
    public HeapBudgets budgets() {
        return host.budgets();
    }

    @Override
    public WaitPoint waitPoint() {
        return driver.waitPoint();
    }

    @Override
    public @Nullable Executor computingThreads() {
        return driver.computingThreads();
    }

    @Override
    public YamuxConfig yamux() {
        return host.yamux();
    }

    @Override
    public Runnable redial(PeerId peer, List<Multiaddr> addresses, long timeoutNs) {
        return swarm.redial(peer, addresses, timeoutNs);
    }

    @Override
    public void serve(ApplicationStream stream, StreamHandler handler) {
        host.serve(stream, handler);
    }

    @Override
    public void publish(ConnectionEvent event) {
        host.publishEvent(event);
    }

    @Override
    public void undelivered(long bytes) {
        host.undelivered(bytes);
    }

    @Override
    public Subscription add(HostProtocol protocol) {
        return host.add(protocol);
    }

    @Override
    public void withdraw(String protocolId) {
        host.withdraw(protocolId);
    }

    @Override
    public <T extends HostProtocol> Optional<T> findProtocol(Class<T> kind) {
        return host.protocols().joined(kind);
    }

    @Override
    public List<Multiaddr> addresses() {
        return host.addresses().stream()
                .map(address -> address.withoutPeerId().orElse(address))
                .toList();
    }

    @Override
    public List<Multiaddr> boundAddresses() {
        return host.hostAddresses().bound();
    }

    @Override
    public List<Multiaddr> addressesFor(Multiaddr observed) {
        return host.addressesFor(observed);
    }

    @Override
    public void setExternalAddresses(String source, List<Multiaddr> addresses) {
        eventLoop.execute(() -> host.hostAddresses().setFromSource(source, addresses));
    }

    @Override
    public List<MappableSocket> mappableUdpSockets() {
        return host.mappableSockets();
    }

    @Override
    public void protect(PeerId peer, String reason, boolean wanted) {
        host.tag(peer, reason, 0, wanted);
    }

    @Override
    public void tagPeer(PeerId peer, String reason, int weight) {
        host.tag(peer, reason, weight, false);
    }

    @Override
    public boolean isValued(PeerId peer) {
        return swarm.isValued(peer);
    }

    @Override
    public boolean isBootstrapPeer(PeerId peer) {
        return swarm.bootstrap().includes(peer);
    }

    @Override
    public List<String> unreachableBootstrapPeers() {
        return swarm.bootstrap().unreachable();
    }

    @Override
    public Optional<String> bootstrapProblem() {
        return swarm.bootstrap().diagnosis();
    }

    @Override
    public void onBootstrapRelayLost() {
        swarm.bootstrap().onRelayLost();
    }

    @Override
    public void setAllBootstrapPeersNeeded(boolean needed) {
        swarm.bootstrap().setAllNeeded(needed);
    }

    @Override
    public void dialLocalPeers() {
        swarm.mdnsPeers.enableDials();
    }

    @Override
    public void onNetworkChange() {
        swarm.bootstrap().onNetworkChange();
    }

    @Override
    public List<Multiaddr> bootstrap() {
        return swarm.bootstrap().addresses();
    }

    @Override
    public void setBootstrap(List<Multiaddr> addresses, int redialThreshold) {
        swarm.bootstrap().replace(addresses, redialThreshold);
    }

    @Override
    public void setSecurity(List<String> protocols) {
        host.security.setOurs(protocols);
    }

    @Override
    public void setMdns(boolean enabled) {
        host.setMdns(enabled);
    }

    @Override
    public List<Multiaddr> listeners() {
        return host.hostAddresses().requested();
    }

    @Override
    public void addListener(Multiaddr address) {
        host.bind(address);
        eventLoop.execute(host.hostAddresses()::rebind);
    }

    @Override
    public void removeListener(Multiaddr address) {
        host.hostAddresses().close(address);
        eventLoop.execute(host.hostAddresses()::rebind);
    }

    @Override
    public boolean isStopping() {
        return host.closed || host.inFlight().isDraining();
    }

    @Override
    public boolean hasRecentlyDialed(IpAddress ip) {
        return links.hasContacted(ip);
    }

    @Override
    public boolean canDial(Multiaddr address) {
        return links.dials(address);
    }

    @Override
    public boolean preloadTransport(Multiaddr address) {
        if (!links.dials(address)) {
            return false;
        }
        links.prepare(address);
        return true;
    }

    @Override
    public List<HostConnection> connections() {
        return List.copyOf(swarm.connections().all());
    }

    @Override
    public void connect(PeerId peer, List<Multiaddr> known, Duration timeout, ConnectCallback answer) {
        submit(new ConnectRequest(Optional.of(peer), known, timeout.toNanos()), answer);
    }

    @Override
    public void connectUntrusted(
            PeerId peer, List<Multiaddr> addresses, IpAddress source, Duration timeout, ConnectCallback answer) {
        submit(
                new ConnectRequest(Optional.of(peer), addresses, timeout.toNanos()).suppliedBy(Optional.of(source)),
                answer);
    }

    @Override
    public void connectOrSearch(
            PeerId peer,
            List<Multiaddr> addresses,
            Optional<IpAddress> source,
            Duration timeout,
            ConnectCallback answer) {
        submit(
                new ConnectRequest(Optional.of(peer), addresses, timeout.toNanos())
                        .suppliedBy(source)
                        .with(ConnectRequest.Option.SEARCH),
                answer);
    }

    @Override
    public void connectToAnyPeerAt(Multiaddr to, Duration timeout, ConnectCallback answer) {
        submit(anew(Optional.empty(), List.of(to), timeout), answer);
    }

    @Override
    public void connectDirectly(
            PeerId peer, List<Multiaddr> to, boolean meeting, Duration timeout, ConnectCallback answer) {
        connectFrom(meeting ? DialMode.Kind.FROM_LISTEN_PORT : DialMode.Kind.FROM_ANY_PORT, peer, to, timeout, answer);
    }

    @Override
    public void connectFromPort(int port, PeerId peer, Multiaddr to, Duration timeout, ConnectCallback answer) {
        connectFrom(new DialMode.FromPort(port), peer, List.of(to), timeout, answer);
    }

    private void connectFrom(DialMode from, PeerId peer, List<Multiaddr> to, Duration timeout, ConnectCallback answer) {
        links.chooseMode(from, to);
        submit(anew(Optional.of(peer), to, timeout), new ConnectCallback() {
            @Override
            public void connected(HostConnection connection) {
                links.forgetModes(to);
                answer.connected(connection);
            }

            @Override
            public void failed(PeerException why) {
                links.forgetModes(to);
                answer.failed(why);
            }
        });
    }

    private static ConnectRequest anew(Optional<PeerId> peer, List<Multiaddr> to, Duration timeout) {
        return new ConnectRequest(peer, to, timeout.toNanos()).with(ConnectRequest.Option.NEW_CONNECTION);
    }

    private void submit(ConnectRequest request, ConnectCallback answer) {
        long startNs = eventLoop.nowNs();
        eventLoop.execute(() -> swarm.requests()
                .submit(request, startNs, adapt(answer), attempt -> guarded(() -> answer.started(attempt))));
    }

    private ConnectRequests.Callback adapt(ConnectCallback answer) {
        return new ConnectRequests.Callback() {
            @Override
            public void reached(HostedConnection connection) {
                guarded(() -> answer.connected(connection));
            }

            @Override
            public void failed(ConnectFailure failure) {
                guarded(() -> answer.failed(failure.cause()));
            }
        };
    }

    @Override
    public void dialBack(PeerId peer, Multiaddr address, Duration timeout, ConnectCallback answer) {
        eventLoop.execute(() -> swarm.dialBack(peer, address, timeout, new ConnectCallback() {
            @Override
            public void connected(HostConnection connection) {
                guarded(() -> answer.connected(connection));
            }

            @Override
            public void failed(PeerException why) {
                guarded(() -> answer.failed(why));
            }
        }));
    }

    @Override
    public Dialing acceptHolePunch(Multiaddr address, Dialing.Failure failure) {
        return links.dial(address, DialMode.Kind.ACCEPT_HOLE_PUNCH, swarm, failure);
    }

    @Override
    public Listening listen(Multiaddr address) {
        return links.listen(address, swarm);
    }

    @Override
    public void spawn(String name, Runnable task) {
        driver.spawn(name, () -> guarded(task));
    }

    @Override
    public void handlerFailed(String handler, Exception cause) {
        host.count("protocol-failed");
        host.failures().report(handler, cause);
    }

    @Override
    public Dialing dialRaw(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return NameResolver.hasDnsName(address)
                ? ResolvingDial.begin(links, eventLoop, address, connected, failure)
                : links.dialLink(address, DialMode.Kind.FROM_ANY_PORT, connected, failure);
    }

    @Override
    public Listening listenRaw(Multiaddr address, LinkAcceptor acceptor) {
        return links.listenForLinks(address, acceptor);
    }

    @Override
    public Optional<Dialing> dialThroughProxy(
            String host, int port, Predicate<IpAddress> allowed, LinkAcceptor connected, Dialing.Failure failure) {
        return links.world().dialThroughProxy(host, port, allowed, connected, failure);
    }

    @Override
    public TextLink openWebSocket(URI server, TextLink.Handler handler) {
        return TextStreams.isUrl(server)
                ? TextStreams.connect(this, server, handler)
                : links.world().openWebSocket(server, handler);
    }

    @Override
    public Resolving resolveTxt(String name, Consumer<TxtRecords> response) {
        return links.world().resolveTxt(name, response);
    }

    @Override
    public RepeatedLookup lookUp(Multiaddr name, Consumer<List<Endpoint>> results) {
        return RepeatedLookup.start(
                links.world(), name, results, cause -> driver.warn("cannot resolve the server " + name, cause));
    }

    @Override
    public LinkAcceptor acceptor() {
        return TransportRegistry.upgrading(swarm);
    }

    @Override
    public ConnectionAcceptor connectionAcceptor() {
        return swarm;
    }

    @Override
    public Runnable addTransport(ConnectionTransport transport) {
        return links.add(transport);
    }

    @Override
    public void withPeerBook(Consumer<? super PeerBook> use) {
        eventLoop.execute(() -> guarded(() -> swarm.useBook(use)));
    }

    /** Runs a protocol's callback so that its exceptions do not affect the swarm. */
    private void guarded(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            // A callback that overlaps the closing of its peer has no fault.
            if (!(host.closed && e instanceof PeerException refused && refused.code() == PeerException.Code.CLOSED)) {
                host.protocolFailed("a protocol's callback", e);
            }
        }
    }

    @Override
    public InternalProtocolStore protocolStore(String name) {
        return host.protocolStore(name);
    }

    @Override
    public void attachStore(PeerStore store) {
        host.attachStore(store);
    }

    @Override
    public Optional<PeerStore> store() {
        return host.store();
    }

    @Override
    public DatagramDriver datagrams() {
        return driver.datagrams();
    }

    @Override
    public <T> Pending<T> pending() {
        return new DefaultPending<>(driver.waitPoint());
    }

    @Override
    public <T> Inbox<T> inbox(
            String name,
            Consumer<? super T> handler,
            ToIntFunction<? super T> bytesOf,
            Consumer<? super Inbox<T>> closed) {
        return new Mailbox<>(driver, name, handler, bytesOf, closed);
    }

    @Override
    public void incrementCounter(String name) {
        host.count(name);
    }

    @Override
    public LinkLoop eventLoop() {
        return eventLoop;
    }
}
