package dev.starling.internal.host.libp2p;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.connect.ConnectFailure;
import dev.starling.internal.host.connect.ConnectInput;
import dev.starling.internal.host.connect.ConnectMachine;
import dev.starling.internal.host.connect.ConnectOutput;
import dev.starling.internal.host.connect.ConnectRequest;
import dev.starling.internal.host.connect.ConnectRequest.Option;
import dev.starling.internal.host.driver.MachineDriver;
import dev.starling.internal.libp2p.swarm.SwarmInput;
import dev.starling.internal.libp2p.swarm.SwarmOutput;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.PeerSearch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs a {@link ConnectMachine} for each request, and joins it to the swarm, DNS and the protocols. Runs on the host's event loop. */
final class ConnectRequests implements ConnectMachine.Host {
    /** The time after which a peer that is not a bootstrap peer, and has not identified itself, stops delaying searches. */
    private static final long IDENTIFY_WAIT_NS = 30_000_000_000L;

    /** The receiver of a request's result. */
    interface Callback {
        void reached(HostedConnection connection);

        void failed(ConnectFailure failure);
    }

    private final Libp2pHost host;
    private final LinkLoop home;
    private final NameResolver resolver;
    private final PeerBook book;
    private final Supplier<BootstrapDialer> bootstrap;
    private final Consumer<SwarmInput> swarm;
    private final Predicate<PeerId> connected;
    private final Consumer<PeerSearch> protocols;
    private final Set<Request> open = new LinkedHashSet<>();
    /** The requests by the tokens of their unanswered {@link SwarmInput.Connect} inputs. */
    private final Map<Long, Request> byDial = new HashMap<>();
    /** The addresses without peer ids that the application has supplied, with the numbers of their open requests. */
    private final Map<Multiaddr, Integer> trusted = new HashMap<>();
    /** The outbound connections whose identify has not finished. */
    private final Map<Long, LinkLoop.Timer> unidentified = new HashMap<>();

    private long lastToken;

    /** @param protocols passes a search to all protocols */
    ConnectRequests(
            Libp2pHost host,
            PeerBook book,
            Supplier<BootstrapDialer> bootstrap,
            Consumer<SwarmInput> swarm,
            Predicate<PeerId> connected,
            Consumer<PeerSearch> protocols) {
        this.host = host;
        this.book = book;
        this.bootstrap = bootstrap;
        this.swarm = swarm;
        this.connected = connected;
        this.protocols = protocols;
        home = host.transports().hostLoop();
        resolver = new NameResolver(host.transports());
    }

    /**
     * Returns the source of the addresses that the remote peer reports. A relayed peer may be anywhere, so it gets the
     * least trust.
     */
    static Optional<IpAddress> addressSource(HostedConnection connection) {
        return connection.relayed()
                ? PeerBook.UNKNOWN_SOURCE
                : connection.remoteAddress().endpoint().map(Endpoint::ip).or(() -> PeerBook.UNKNOWN_SOURCE);
    }

    NameResolver resolver() {
        return resolver;
    }

    void submit(ConnectRequest request, Callback callback) {
        submit(request, home.nowNs(), callback, handle -> {});
    }

    /**
     * Starts a request.
     *
     * @param startNs the time from which the timeout counts
     * @param started receives the handle that cancels the request on the host's event loop, before the first dial
     */
    void submit(ConnectRequest request, long startNs, Callback callback, Consumer<Dialing> started) {
        Request running = new Request(request, startNs, callback);
        open.add(running);
        started.accept(running);
        running.tick();
    }

    /** Returns whether the application has supplied an address, rather than a remote peer or the peer store. */
    boolean isTrusted(Multiaddr address) {
        return trusted.containsKey(ConnectRequest.location(address));
    }

    boolean isSearching() {
        return open.stream().anyMatch(request -> request.machine.needsSearch());
    }

    /** Lets the searches check whether a peer that could help them is still expected. */
    void reevaluate() {
        open.stream().filter(request -> request.machine.needsSearch()).toList().forEach(Request::tick);
    }

    /** Fails all pending requests after the world has closed the links. The bootstrap dialer has stopped, and needs no result. */
    void closed(PeerException cause) {
        List<Request> all = List.copyOf(open);
        open.clear();
        all.stream()
                .filter(request -> !request.request.has(Option.ONE_ROUND))
                .forEach(request -> request.callback.failed(new ConnectFailure(cause, List.of(), Set.of())));
    }

    // ---- the swarm's events

    /** @param connection the result, or null if it has already ended */
    void reached(long token, @Nullable HostedConnection connection) {
        if (connection == null) {
            unreachable(
                    token,
                    "the connection ended at once; the other peer may have rejected it or reached its connection limit",
                    List.of());
            return;
        }
        Request request = byDial.remove(token);
        if (request != null) {
            request.connection = connection;
            request.driver.feed(new ConnectInput.Reached(token));
        }
    }

    void unreachable(long token, String reason, List<SwarmOutput.Unreachable.Attempt> attempts) {
        Request request = byDial.remove(token);
        if (request != null) {
            request.driver.feed(new ConnectInput.Unreachable(token, reason, attempts));
        }
    }

    void connectionOpened(HostedConnection connection) {
        if (connection.outbound()) {
            LinkLoop.Timer timer = home.timer(() -> {
                if (!bootstrap.get().includes(connection.remote())) {
                    connectionIdentified(connection);
                }
            });
            timer.at(home.nowNs() + IDENTIFY_WAIT_NS);
            unidentified.put(connection.number(), timer);
        }
    }

    /** Called when the protocols have received a connection's identify information, or when none will arrive. */
    void connectionIdentified(HostedConnection connection) {
        LinkLoop.Timer timer = unidentified.remove(connection.number());
        if (timer != null) {
            timer.at(Env.NEVER);
            reevaluate();
        }
    }

    // ---- what the machines ask

    @Override
    public long nextToken() {
        return ++lastToken;
    }

    @Override
    public PeerBook peerStore() {
        return book;
    }

    @Override
    public boolean isConnected(PeerId peer) {
        return connected.test(peer);
    }

    @Override
    public boolean isConfigured(Multiaddr address) {
        return bootstrap.get().relays(address);
    }

    @Override
    public boolean isJoining() {
        return bootstrap.get().isJoining();
    }

    @Override
    public boolean awaitsIdentify() {
        return !unidentified.isEmpty();
    }

    /** Performs the outputs of one machine. */
    private final class Request implements Dialing {
        final ConnectRequest request;
        final Callback callback;
        final ConnectMachine machine;
        final MachineDriver<ConnectInput, ConnectOutput> driver;

        @Nullable
        HostedConnection connection;

        private final Map<Long, NameResolver.Lookup> lookups = new HashMap<>();
        private final Set<Multiaddr> supplied = new HashSet<>();
        private @Nullable Search search;

        Request(ConnectRequest request, long startNs, Callback callback) {
            this.request = request;
            this.callback = callback;
            machine = new ConnectMachine(request, ConnectRequests.this, startNs);
            driver = MachineDriver.immediate(home, machine, this::tick, this::perform);
        }

        void tick() {
            driver.feed(new ConnectInput.Tick());
        }

        private void perform(ConnectOutput output) {
            switch (output) {
                case ConnectOutput.Dial(SwarmInput.Connect connect) -> dial(connect);
                case ConnectOutput.Resolve resolve -> resolve(resolve);
                case ConnectOutput.Abandon(long token) -> abandon(token);
                case ConnectOutput.Search(PeerId peer) -> {
                    search = new Search(peer, driver);
                    protocols.accept(search);
                    driver.feed(new ConnectInput.LookupEnded());
                }
                case ConnectOutput.StopSearch() ->
                    Objects.requireNonNull(search).stop();
                case ConnectOutput.AddressRejected() -> host.count("untrusted-address-rejected");
                case ConnectOutput.Connected() -> finish(() -> callback.reached(Objects.requireNonNull(connection)));
                case ConnectOutput.Failed(ConnectFailure failure) -> finish(() -> callback.failed(failure));
                case ConnectOutput.Cancelled() -> finish(() -> {});
            }
        }

        private void dial(SwarmInput.Connect connect) {
            // The application has not supplied what a search finds.
            if (request.has(Option.TRUSTED) && !machine.needsSearch()) {
                connect.addresses().stream()
                        .map(ConnectRequest::location)
                        .filter(supplied::add)
                        .forEach(address -> trusted.merge(address, 1, Integer::sum));
            }
            byDial.put(connect.token(), this);
            swarm.accept(connect);
        }

        private void resolve(ConnectOutput.Resolve resolve) {
            lookups.values().removeIf(NameResolver.Lookup::isOver);
            lookups.put(
                    resolve.token(),
                    resolver.resolve(
                            resolve.names(),
                            resolve.timeoutNs(),
                            (name, found) -> driver.feed(new ConnectInput.Resolved(name, found)),
                            result -> driver.feed(new ConnectInput.NamesResolved(
                                    resolve.token(), result.problems(), result.hasUnanswered()))));
        }

        private void abandon(long token) {
            NameResolver.Lookup lookup = lookups.remove(token);
            if (lookup != null) {
                lookup.cancel();
            } else if (byDial.remove(token) != null) {
                swarm.accept(new SwarmInput.GiveUp(token));
            }
        }

        private void finish(Runnable result) {
            driver.stop();
            supplied.forEach(
                    address -> trusted.computeIfPresent(address, (key, count) -> count > 1 ? count - 1 : null));
            supplied.clear();
            if (open.remove(this)) {
                result.run();
            }
        }

        @Override
        public void cancel() {
            if (open.remove(this)) {
                driver.feed(new ConnectInput.Cancel());
            }
        }
    }

    /** The protocols' view of one search. */
    private final class Search implements PeerSearch {
        private final PeerId peer;
        private final List<Runnable> cancelTasks = new ArrayList<>(0);
        /** Null after the end, because a protocol may keep this object for much longer than the request lasts. */
        private @Nullable MachineDriver<ConnectInput, ConnectOutput> driver;

        Search(PeerId peer, MachineDriver<ConnectInput, ConnectOutput> driver) {
            this.peer = peer;
            this.driver = driver;
        }

        void stop() {
            driver = null;
            // A protocol may be in the middle of reporting the address that has ended the search.
            cancelTasks.forEach(home::execute);
            cancelTasks.clear();
        }

        private void report(ConnectInput input) {
            if (driver != null) {
                driver.feed(input);
            }
        }

        @Override
        public PeerId peer() {
            return peer;
        }

        @Override
        public void found(List<Multiaddr> addresses) {
            report(new ConnectInput.Found(addresses, Optional.empty()));
        }

        @Override
        public void foundUntrusted(List<Multiaddr> addresses, IpAddress source) {
            report(new ConnectInput.Found(addresses, Optional.of(source)));
        }

        @Override
        public Runnable beginLookup() {
            report(new ConnectInput.LookupBegan());
            AtomicBoolean finished = new AtomicBoolean();
            return () -> {
                if (!finished.getAndSet(true)) {
                    report(new ConnectInput.LookupEnded());
                }
            };
        }

        @Override
        public void onCancel(Runnable task) {
            cancelTasks.add(task);
        }

        @Override
        public boolean isOver() {
            return driver == null;
        }
    }
}
