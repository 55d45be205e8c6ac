package dev.starling.dht;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.host.driver.MachineDriver;
import dev.starling.internal.host.observe.PeerObservers;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.host.spi.InternalProtocolStore;
import dev.starling.internal.libp2p.kad.KadInput;
import dev.starling.internal.libp2p.kad.KadMachine;
import dev.starling.internal.libp2p.kad.KadOutput;
import dev.starling.internal.libp2p.kad.KadWish;
import dev.starling.internal.libp2p.kad.Left;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import dev.starling.peer.Connection;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.PeerSearch;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Connectivity;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs one DHT on a host by connecting the Kademlia state machine to the host's connections, timers and storage. Runs
 * on the host's event loop.
 */
final class DhtService implements HostProtocol, UnreachableNodes.Listener {
    /** The interval at which the routing table is persisted and IPNS renewals are checked. */
    private static final long MAINTENANCE_INTERVAL_NS = 10 * SECOND;

    private static final DhtEvent PEER_CLOSED =
            new DhtEvent.Failed(DhtEvent.Reason.CLOSED, "the local peer was closed, so its DHT can no longer be used");

    /** An IPNS record that is republished periodically. */
    private static final class Renewal {
        final NamePublication publication;
        long atNs;

        Renewal(NamePublication publication, long atNs) {
            this.publication = publication;
            this.atNs = atNs;
        }
    }

    private final ProtocolHost host;
    private final PeerObservers observers;
    private final DhtOptions options;
    private final AddressPolicy addressPolicy;
    private final KadMachine machine;
    private final TrafficCounter traffic = new TrafficCounter();
    private final UnreachableNodes unreachable;
    /** The limits of a DHT server, by the name of the state machine's counter. */
    private final Map<String, Limit> limits;

    private final DhtClient client;
    private final DhtServer server;
    private final MachineDriver<KadInput, KadOutput> driver;
    private final LinkLoop.Timer maintenanceTimer;
    private final InternalProtocolStore store;
    private final RunningQueries queries;
    private final Map<PeerId, Renewal> renewals = new LinkedHashMap<>();

    private final Map<Pending<Boolean>, BooleanSupplier> awaited = new LinkedHashMap<>();
    private volatile List<Multiaddr> addresses = List.of();
    private final List<PeerSearch> searches = new ArrayList<>();

    private Runnable unwatch = () -> {};
    private @Nullable Subscription serving;
    private volatile Dht.Status status = new Dht.Status(false, 0, 0, 0);
    /** Whether a usable DHT server was ever connected, so that an empty routing table is probably temporary. */
    private boolean serverSeen;

    private long merges;
    private boolean ended;
    /** Set from any thread. */
    private volatile boolean leaving;

    DhtService(ProtocolHost host, DhtOptions options) {
        this.host = host;
        observers = InternalHost.of(host).observers();
        this.options = options;
        addressPolicy = new AddressPolicy(options.withPrivateAddresses());
        machine = new KadMachine(
                host.identity().peerId(),
                options.config(),
                options.validators(),
                addressPolicy::mayBeDialed,
                addressPolicy::isSubnetLimited);
        limits = limitsByCounter(options.config());
        unreachable = new UnreachableNodes(host, this);
        client = new DhtClient(host, addressPolicy, options.protocols(), this::onOutcome, traffic);
        server = new DhtServer(host, options.protocols(), this::feed, traffic);
        LinkLoop home = host.eventLoop();
        driver = MachineDriver.immediate(home, machine, () -> feed(new KadInput.Tick()), this::out);
        maintenanceTimer = home.timer(this::runMaintenance);

        queries = new RunningQueries(
                home, this::feed, () -> machine.members() > 0, options.config().bucketSize());
        store = InternalHost.of(host)
                .protocolStore(storeName(options.protocols().getFirst()));
    }

    private static Map<String, Limit> limitsByCounter(KadConfig config) {
        KadConfig.Store store = config.store();
        String total = store.providersMax() + " provider records and " + store.valueBytesMax() + " bytes of values";
        String ofPeer = store.providersPerSender() + " and " + store.valuesPerSender() + " values of one peer";
        String remedy = "raise it if no other node holds the records (KadConfig.Store)";
        return Map.of(
                "kad-refused-no-room",
                new Limit("dht-store", "refused a DHT record", total + ", or " + ofPeer, remedy),
                "kad-evicted",
                new Limit("dht-evicted", "evicted the DHT record that is farthest from this node", total, remedy),
                "kad-refused-too-often",
                new Limit(
                        "dht-request-rate",
                        "refused a DHT request",
                        "50 requests a second from one peer",
                        "let that peer run fewer queries at once"));
    }

    private static String storeName(String protocol) {
        return "kad-"
                + Bytes.of(Hashes.sha256(protocol.getBytes(StandardCharsets.UTF_8)), 0, 8)
                        .hex();
    }

    ProtocolHost host() {
        return host;
    }

    boolean usesAnyOf(List<String> protocols) {
        return options.protocols().stream().anyMatch(protocols::contains);
    }

    // ---- the machine

    private void feed(KadInput input) {
        if (ended) {
            return;
        }
        call(env -> {
            observers.dht().input(machine, input);
            machine.handle(input, env);
        });
    }

    private void call(Consumer<Env<KadOutput>> step) {
        driver.call(step.andThen(env -> machine.cancelAbandonedRequests(client::cancelDial)));
        int known = machine.members();
        if (known != status.routingTableSize()) {
            updateStatus();
            if (known > 0) {
                queries.startDeferred();
            }
        }
    }

    private void onOutcome(PeerId peer, KadInput outcome, boolean reached) {
        if (outcome instanceof KadInput.Answered) {
            unreachable.onResponded(peer);
        } else if (!reached && !ended) {
            machine.known().stream().filter(node -> node.is(peer)).forEach(unreachable::onFailed);
        }
        feed(outcome);
    }

    @Override
    public void probe(List<KadPeer> nodes) {
        feed(new KadInput.Known(nodes));
    }

    @Override
    public void onMerged(long sinceNs) {
        merges++;
        call(env -> machine.rejoin(sinceNs, env));
    }

    /** Returns how often a part of the network has become reachable again, which outdates the results of earlier queries. */
    long merges() {
        return merges;
    }

    private void out(KadOutput output) {
        observers.dht().output(output);
        switch (output) {
            case KadOutput.Ask(long number, KadPeer to, KadMessage question) ->
                client.send(
                        number,
                        to,
                        question,
                        machine.members() < options.config().bucketSize());
            case KadOutput.Answer(long token, KadMessage answer) -> server.respond(token, answer);
            case KadOutput.NoAnswer(long token, boolean refused) -> server.completeWithoutResponse(token, refused);
            case KadOutput.Tell(long query, DhtEvent event) -> queries.onEvent(query, event);
            case KadOutput.Keep(Left left) -> StoredRecordCodec.write(left).forEach(store::add);
            case KadOutput.Count(String name) -> count(name);
        }
    }

    /** Increments a counter, and reports the limit that it stands for, if there is one. */
    private void count(String counter) {
        host.incrementCounter(counter);
        Limit limit = limits.get(counter);
        if (limit != null) {
            InternalHost.of(host)
                    .problems()
                    .limits()
                    .reached(limit, host.eventLoop().nowNs());
        }
    }

    private void updateStatus() {
        status = new Dht.Status(serving != null, machine.members(), machine.kept(), machine.networkSize());
        awaited.entrySet()
                .removeIf(one -> one.getValue().getAsBoolean() && one.getKey().complete(true));
    }

    Dht.Status status() {
        return status;
    }

    Dht.Traffic traffic() {
        return traffic.traffic();
    }

    /** Returns the addresses that this node advertises. May be called from any thread. */
    List<Multiaddr> addresses() {
        return addresses;
    }

    /** Returns the time for which other nodes serve a provider's addresses. */
    long addressTtlNs() {
        return options.config().store().addressTtlNs();
    }

    /** Adds the addresses of a peer that the DHT has returned to the peer store, so that it can be dialed. */
    void addToPeerStore(KadPeer peer) {
        host.withPeerBook(book -> book.learned(
                peer.id(),
                peer.addresses(),
                addressPolicy.assumedSource(),
                host.eventLoop().nowNs()));
    }

    Pending<Connection> connectAsync(KadPeer peer, Duration timeout) {
        Pending<Connection> result = host.pending();
        host.connectOrSearch(
                peer.id(),
                peer.addresses(),
                addressPolicy.assumedSource(),
                timeout,
                new ProtocolHost.ConnectCallback() {
                    @Override
                    public void started(Dialing attempt) {
                        result.onCancel(() -> host.eventLoop().execute(attempt::cancel));
                    }

                    @Override
                    public void connected(HostConnection connection) {
                        result.complete(connection);
                    }

                    @Override
                    public void failed(PeerException why) {
                        result.fail(why);
                    }
                });
        return result;
    }

    Connection connect(KadPeer peer, Duration timeout) {
        // The host reports its own timeout with the reason of each attempt; the margin is for a busy loop.
        return connectAsync(peer, timeout)
                .await(timeout.plusSeconds(2))
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.TIMEOUT,
                        "no connection with " + peer.id() + "; the peer may be offline or unreachable"));
    }

    boolean awaitNodes(int count, Duration timeout) {
        return await(() -> status.routingTableSize() >= count, timeout);
    }

    boolean awaitAddresses(Duration timeout) {
        return await(() -> !addresses.isEmpty(), timeout);
    }

    private boolean await(BooleanSupplier condition, Duration timeout) {
        Pending<Boolean> fulfilled = host.pending();
        host.eventLoop().execute(() -> {
            awaited.put(fulfilled, condition);
            updateStatus();
        });
        boolean inTime = fulfilled.await(timeout).orElse(false);
        host.eventLoop().execute(() -> awaited.remove(fulfilled));
        return inTime;
    }

    // ---- the host

    @Override
    public void begin(ProtocolHost given) {
        List<KadPeer> known = RoutingTableCodec.read(store.readBlob());
        List<Left> left = StoredRecordCodec.read(store.records());
        store.onLateBlob((stored, merged) -> restoreLate(new KadInput.Known(RoutingTableCodec.read(stored)), merged));
        store.onLateRecords((stored, merged) -> restoreLate(new KadInput.Kept(StoredRecordCodec.read(stored)), merged));
        unwatch = Connectivity.onReachabilityChange(host, this::hostChanged);
        updateReachability();
        runMaintenance();
        if (!left.isEmpty()) {
            feed(new KadInput.Kept(left));
        }
        if (!known.isEmpty()) {
            feed(new KadInput.Known(known));
        }
        host.connections().forEach(this::replayIdentify);
    }

    private void restoreLate(KadInput stored, Runnable merged) {
        host.eventLoop().execute(() -> {
            if (!ended) {
                feed(stored);
                persistRoutingTable();
                merged.run();
            }
        });
    }

    /** Handles a peer that identified itself before this DHT was joined. */
    private void replayIdentify(HostConnection connection) {
        Pending<Identified> earlier = connection.identified();
        if (earlier.isDone()) {
            earlier.onValue(known -> host.eventLoop().execute(() -> identified(connection, known)));
        }
    }

    @Override
    public void identified(HostConnection connection, Identified identified) {
        List<Multiaddr> addresses = new ArrayList<>();
        if (connection.outbound()) {
            addresses.add(connection.remoteAddress());
        }
        identified.message().listenAddresses().stream()
                .filter(address -> !addresses.contains(address))
                .forEach(addresses::add);
        KadPeer peer = new KadPeer(
                connection.remote(),
                addresses.stream()
                        .flatMap(address -> address.withoutPeerId().stream())
                        .toList());
        // A peer that is reachable only through a relay cannot serve many requests.
        if (options.protocols().stream().noneMatch(connection::supportsProtocol) || connection.relayed()) {
            feed(new KadInput.ServesNoMore(peer));
            return;
        }
        Optional<IpAddress> seenAt = AddressPolicy.observedIp(connection.remoteAddress());
        serverSeen |= peer.addresses().stream().anyMatch(addressPolicy::mayBeDialed);
        feed(new KadInput.Serves(peer, seenAt));
        searches.removeIf(PeerSearch::isOver);
        List<PeerSearch> waiting = List.copyOf(searches);
        searches.clear();
        waiting.forEach(this::find);
    }

    @Override
    public void hostChanged() {
        if (!ended) {
            updateReachability();
        }
    }

    /** Looks up a peer by id. If the routing table is empty, the search waits for the first DHT server. */
    @Override
    public void search(PeerSearch search) {
        if (machine.members() == 0 && !serverSeen) {
            searches.removeIf(PeerSearch::isOver);
            searches.add(search);
        } else {
            find(search);
        }
    }

    private void find(PeerSearch search) {
        PeerId wanted = search.peer();
        Runnable done = search.beginLookup();
        long query = queries.begin(
                now -> new KadWish.FindPeer(wanted),
                event -> {
                    switch (event) {
                        case DhtEvent.Found(KadPeer peer) ->
                            search.foundUntrusted(
                                    peer.addresses().stream()
                                            .map(address -> address.withPeerId(wanted))
                                            .toList(),
                                    addressPolicy.source());
                        case DhtEvent.Done unused -> done.run();
                        case DhtEvent.Failed unused -> done.run();
                        case DhtEvent.Responded unused -> {}
                        case DhtEvent.Provider unused -> {}
                        case DhtEvent.Value unused -> {}
                    }
                },
                () -> !search.isOver() && mayRecover());
        search.onCancel(() -> queries.cancel(query));
    }

    /** Returns whether a node may respond later, although none has so far. */
    private boolean mayRecover() {
        return serverSeen
                || InternalHost.of(host).bootstrapProblem().isPresent()
                || host.connections().stream()
                        .anyMatch(connection -> !connection.identified().isDone());
    }

    private void runMaintenance() {
        maintenanceTimer.at(host.eventLoop().nowNs() + MAINTENANCE_INTERVAL_NS);
        persistRoutingTable();
        renewDue();
        updateStatus();
    }

    /** Updates the advertised addresses and switches between client and server mode. */
    private void updateReachability() {
        addresses = host.addressesFor(addressPolicy.audience()).stream()
                .filter(addressPolicy::mayBeDialed)
                .toList();
        feed(new KadInput.Reached(addresses));
        boolean direct = addresses.stream().anyMatch(address -> !address.has(MultiaddrProtocol.P2P_CIRCUIT));
        boolean serves = switch (options.mode()) {
            case AUTO -> direct && (options.withPrivateAddresses() || Connectivity.acceptsUnsolicitedInbound(host));
            case CLIENT -> false;
            case SERVER -> true;
        };
        Subscription before = serving;
        if (serves && before == null) {
            serving = host.add(server);
        } else if (!serves && before != null) {
            serving = null;
            before.close();
        }
        updateStatus();
    }

    /** Erases the stored routing table after this service has ended, because its successor may belong to another network. */
    void forgetNodes() {
        host.eventLoop().execute(() -> store.writeBlob(RoutingTableCodec.write(List.of())));
    }

    private void persistRoutingTable() {
        List<KadPeer> known = machine.known();
        if (!known.isEmpty()) {
            store.writeBlob(RoutingTableCodec.write(known));
        }
    }

    @Override
    public Optional<Pending<Boolean>> leave() {
        leaving = true;
        return Optional.empty();
    }

    @Override
    public void end() {
        persistRoutingTable();
        ended = true;
        driver.stop();
        maintenanceTimer.at(Env.NEVER);
        unreachable.stop();
        unwatch.run();
        queries.failAll(PEER_CLOSED);
    }

    // ---- queries

    /**
     * Schedules the periodic re-signing and republishing of an IPNS record, replacing any earlier schedule for the
     * name.
     */
    void renew(PeerId name, NamePublication publication) {
        renewals.put(
                name,
                new Renewal(
                        publication, host.eventLoop().nowNs() + options.config().republishNs()));
    }

    Optional<NamePublication> latestPublication(PeerId name) {
        return Optional.ofNullable(renewals.get(name)).map(renewal -> renewal.publication);
    }

    private void renewDue() {
        long nowNs = host.eventLoop().nowNs();
        for (Renewal one : List.copyOf(renewals.values())) {
            if (one.atNs <= nowNs) {
                one.atNs = nowNs + options.config().republishNs();
                queries.begin(
                        one.publication::signed,
                        event -> {
                            if (event instanceof DhtEvent.Failed) {
                                host.incrementCounter("kad-not-republished");
                                one.atNs = Math.min(
                                        one.atNs, nowNs + options.config().refreshNs());
                            }
                        },
                        () -> false);
            }
        }
    }

    void withdraw(KadWish command) {
        host.eventLoop().execute(() -> feed(new KadInput.Withdraw(command)));
    }

    <T> DhtQuery<T> begin(KadWish command, Function<DhtEvent.Done, T> result) {
        return begin(command, event -> {}, result);
    }

    <T> DhtQuery<T> begin(KadWish command, Consumer<DhtEvent> listener, Function<DhtEvent.Done, T> result) {
        return begin(now -> command, listener, result);
    }

    /**
     * Starts a query for the application. May be called from any thread.
     *
     * @param command creates the command from the wall-clock time at which the query starts
     * @param listener receives each event before the application does
     */
    <T> DhtQuery<T> begin(
            LongFunction<KadWish> command, Consumer<DhtEvent> listener, Function<DhtEvent.Done, T> result) {
        Pending<T> pending = host.pending();
        long[] number = {-1};
        DhtQuery<T> query = new DhtQuery<>(pending, () -> host.eventLoop().execute(() -> queries.cancel(number[0])));
        if (leaving) {
            // The event loop of a closed peer runs no more tasks.
            pending.fail(new PeerException(
                    PeerException.Code.CLOSED, "the local peer was closed, so its DHT can no longer be used"));
            return query;
        }
        host.eventLoop()
                .execute(() -> number[0] = queries.begin(
                        command,
                        event -> {
                            listener.accept(event);
                            query.emit(event);
                            switch (event) {
                                case DhtEvent.Done done -> pending.complete(result.apply(done));
                                case DhtEvent.Failed(DhtEvent.Reason reason, String text) ->
                                    pending.fail(
                                            reason == DhtEvent.Reason.NO_PEERS && mayRecover()
                                                    ? unanswered()
                                                    : new PeerException(code(reason), text));
                                case DhtEvent.Responded unused -> {}
                                case DhtEvent.Found unused -> {}
                                case DhtEvent.Provider unused -> {}
                                case DhtEvent.Value unused -> {}
                            }
                        },
                        () -> mayRecover() && query.postponeFailure(unanswered())));
        return query;
    }

    private PeerException unanswered() {
        return new PeerException(
                PeerException.Code.UNREACHABLE,
                "no DHT node has responded"
                        + InternalHost.of(host)
                                .bootstrapProblem()
                                .map(problem -> ", because " + problem)
                                .orElse(" in time; check this machine's network connection"));
    }

    private static PeerException.Code code(DhtEvent.Reason reason) {
        return switch (reason) {
            case NO_PEERS -> PeerException.Code.UNREACHABLE;
            case NOT_FOUND -> PeerException.Code.NOT_FOUND;
            case REFUSED -> PeerException.Code.BUSY;
            case INVALID -> PeerException.Code.UNSUPPORTED;
            case CLOSED -> PeerException.Code.CLOSED;
        };
    }
}
