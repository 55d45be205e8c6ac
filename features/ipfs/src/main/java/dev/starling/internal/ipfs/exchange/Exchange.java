package dev.starling.internal.ipfs.exchange;

import dev.starling.encoding.Cid;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.driver.MachineDriver;
import dev.starling.internal.host.listen.PathChoice;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.ipfs.bitswap.BitswapCodec;
import dev.starling.internal.ipfs.bitswap.BitswapConfig;
import dev.starling.internal.ipfs.bitswap.BitswapMessage;
import dev.starling.internal.ipfs.bitswap.BitswapStream;
import dev.starling.internal.ipfs.bitswap.BitswapVersion;
import dev.starling.internal.ipfs.bitswap.ServeMachine;
import dev.starling.internal.ipfs.bitswap.WantInput;
import dev.starling.internal.ipfs.bitswap.WantMachine;
import dev.starling.internal.ipfs.bitswap.WantOutput;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Bitswap on one host. The machines run on the host's event loop, as do all methods that are not marked otherwise. A block crosses it only
 * as a reference.
 */
public final class Exchange implements HostProtocol {
    private static final int DISCOVERED_GATEWAYS_MAX = 8;
    private static final Duration TIMEOUT_MAX = Duration.ofDays(365);

    private record OpenSession(Session session, ProviderSearch search) {}

    private final ProtocolHost host;
    private final LocalBlocks local;
    private final Routing routing;
    private final List<WebService> routers;
    private final InboundMemory memory;
    private final BitswapPeers peers;
    private final KnownProviders known;
    private final BlockServer server;
    private final WantMachine client = new WantMachine(BitswapConfig.DEFAULT);
    private final MachineDriver<WantInput, WantOutput> driver;
    private final Map<String, PeerId> peersByName = new HashMap<>();
    /** Base58 is slow, so the names of usable peers are computed once. The connections' event loops read this map. */
    private final Map<PeerId, String> names = new ConcurrentHashMap<>();

    private final Map<String, GatewaySource> gateways = new HashMap<>();
    private final Deque<String> discoveredGateways = new ArrayDeque<>();
    private final Set<PeerId> providers = new HashSet<>();
    private final Map<Long, OpenSession> sessions = new ConcurrentHashMap<>();
    private final Set<InboundStream> inboundStreams = ConcurrentHashMap.newKeySet();
    private final AtomicLong lastSession = new AtomicLong();
    /** The blocks of the input that is being handled, to which its outputs refer. */
    private List<BitswapMessage.Payload> blocks = List.of();

    private volatile boolean closed;

    /** Creates the protocol, which the caller then adds to the host. */
    public Exchange(ProtocolHost host, LocalBlocks local, Routing routing) {
        this.host = host;
        this.local = local;
        this.routing = routing;
        routers = services(routing, routing.routers());
        peers = new BitswapPeers(host, this::setUsable, this::onMoved);
        known = new KnownProviders(host);
        memory = new InboundMemory(InternalHost.of(host).budgets());
        server = new BlockServer(host, local, peers);
        driver = MachineDriver.of(host.eventLoop(), client, () -> feed(new WantInput.Tick(), List.of()), this::perform);
    }

    private static List<WebService> services(Routing routing, List<URI> urls) {
        return urls.stream()
                .map(url -> WebService.configured(Objects.requireNonNull(routing.http()), url, routing.timeout()))
                .toList();
    }

    // ---- for any thread

    /**
     * Starts a retrieval. May be called from any thread.
     *
     * @param root the CID under which providers announce the content
     * @param timeout the time to wait for each next block
     * @param cache receives the blocks that the session's user wants to keep
     */
    public Session open(Cid root, Duration timeout, BiConsumer<Multihash, ByteBuffer> cache) {
        long id = lastSession.incrementAndGet();
        Duration bounded = timeout.compareTo(TIMEOUT_MAX) < 0 ? timeout : TIMEOUT_MAX;
        DeferredOpen client =
                new DeferredOpen(new WantInput.Open(id, bounded.toNanos()), this::post, () -> sessions.remove(id));
        Session session = new Session(host, local, cache, id, root, bounded, client);
        sessions.put(
                id,
                new OpenSession(
                        session,
                        new ProviderSearch(
                                host, routing.dht(), routers, this::discovered, peer -> providerConnected(id, peer))));
        if (closed) {
            session.fail(closedFailure());
        }
        return session;
    }

    /** Serves the wants that wait for these new blocks. May be called from any thread. */
    public void added(Collection<Multihash> hashes) {
        host.eventLoop().execute(() -> server.handle(new ServeMachine.Input.Added(hashes)));
    }

    /** Dials a provider now, and again whenever a session searches for providers. May be called from any thread. */
    public Pending<Connection> addProvider(Multiaddr address) {
        Pending<Connection> result = host.pending();
        host.eventLoop().execute(() -> known.add(address, result));
        return result;
    }

    /** May be called from any thread. */
    String nameOf(PeerId peer) {
        String name = names.get(peer);
        return name == null ? peer.toString() : name;
    }

    private void post(WantInput input) {
        host.eventLoop().execute(() -> {
            feed(input, List.of());
            OpenSession ended = input instanceof WantInput.Close(long id) ? sessions.remove(id) : null;
            if (ended != null) {
                ended.search().close();
                forgetDiscoveredGateways();
            }
        });
    }

    // ---- the host

    @Override
    public Map<String, StreamService> serves() {
        Map<String, StreamService> services = new LinkedHashMap<>();
        for (BitswapVersion version : BitswapVersion.values()) {
            services.put(version.protocol(), connection -> {
                InboundStream inbound = new InboundStream(this, host, memory, connection, version);
                return new StreamUse<>(BitswapStream.inbound(inbound), inbound);
            });
        }
        return services;
    }

    @Override
    public void begin(ProtocolHost same) {
        services(routing, routing.gateways()).forEach(this::addGateway);
        host.findProtocol(PathChoice.class).ifPresent(paths -> {
            paths.onSuperseded(peers::onSuperseded);
            paths.onRestored(connection -> peers.update(connection, null));
        });
        host.connections().forEach(connection -> peers.update(connection, null));
    }

    @Override
    public void opened(HostConnection connection) {
        host.eventLoop().execute(() -> peers.update(connection, null));
    }

    @Override
    public void identified(HostConnection connection, Connection.Identified identified) {
        peers.update(connection, null);
    }

    @Override
    public void disconnected(PeerId peer) {
        peers.remove(peer);
        server.handle(new ServeMachine.Input.Disconnected(peer));
    }

    /** The sessions end here, on the closing thread, because an event loop that stops may discard the call of {@link #end}. */
    @Override
    public Optional<Pending<Boolean>> leave() {
        closed = true;
        sessions.values().forEach(open -> open.session().fail(closedFailure()));
        // A connection would wait half a second for these streams before it closes.
        inboundStreams.forEach(InboundStream::close);
        host.eventLoop().execute(peers::closeStreams);
        return Optional.empty();
    }

    /** Tracks the open inbound streams. May be called from any thread. */
    void setOpen(InboundStream stream, boolean open) {
        if (open) {
            inboundStreams.add(stream);
        } else {
            inboundStreams.remove(stream);
        }
    }

    @Override
    public void end() {
        driver.stop();
        gateways.values().forEach(GatewaySource::stop);
    }

    private static PeerException closedFailure() {
        return new PeerException(
                PeerException.Code.CLOSED, "the local peer was closed, so it can no longer be used; open a new one");
    }

    // ---- sources

    @Override
    public void onPartialDisconnect(HostConnection closed) {
        onConnectionLost(
                closed.remote(), InternalConnection.of(closed).activityMonitor().isSilent());
    }

    /** May be called from any thread. */
    void onConnectionLost(PeerId peer, boolean withMessages) {
        host.eventLoop().execute(() -> peers.onConnectionLost(peer, withMessages));
    }

    private void onMoved(PeerId peer) {
        host.eventLoop().execute(() -> server.handle(new ServeMachine.Input.Moved(peer)));
    }

    /** The machine hears of the change in a later task, because it may be in the middle of its outputs. */
    private void setUsable(PeerId peer, boolean usable) {
        String name = nameOf(peer);
        if (usable) {
            names.put(peer, name);
            peersByName.put(name, peer);
        } else {
            names.remove(peer);
            peersByName.remove(name);
            if (providers.remove(peer)) {
                memory.expectBlocks(peer, false);
            }
        }
        post(usable ? new WantInput.SourceUp(name) : new WantInput.SourceDown(name));
    }

    private void providerConnected(long session, PeerId peer) {
        post(new WantInput.Named(session, nameOf(peer)));
        peers.assumeCurrentVersion(peer);
    }

    private void addGateway(WebService service) {
        if (gateways.putIfAbsent(service.name(), new GatewaySource(host, service, this::response)) == null) {
            post(new WantInput.SourceUp(service.name()));
        }
    }

    /** Adds a gateway that a router has named. Their number is bounded by that of the open sessions. */
    private void discovered(WebService service) {
        if (gateways.containsKey(service.name())
                || discoveredGateways.size() >= DISCOVERED_GATEWAYS_MAX * sessions.size()) {
            return;
        }
        discoveredGateways.add(service.name());
        addGateway(service);
    }

    private void forgetDiscoveredGateways() {
        while (discoveredGateways.size() > DISCOVERED_GATEWAYS_MAX * sessions.size()) {
            String name = discoveredGateways.removeFirst();
            Objects.requireNonNull(gateways.remove(name)).stop();
            post(new WantInput.SourceDown(name));
        }
    }

    void wantlist(HostConnection connection, BitswapVersion version, BitswapMessage message) {
        peers.update(connection, version);
        peers.onWantlist(connection);
        if (connection.isOpen() && peers.streams(connection.remote()).isPresent()) {
            if (message.entries().stream().anyMatch(entry -> entry.kind() == BitswapMessage.Kind.WANT_BLOCK)) {
                peers.markActive(connection.remote());
            }
            server.handle(new ServeMachine.Input.Wantlist(connection.remote(), message.entries(), message.full()));
        }
    }

    void response(Response response) {
        if (!response.blocks().isEmpty() || !response.input().presences().isEmpty()) {
            feed(response.input(), response.blocks());
        }
    }

    void receiving(PeerId peer) {
        feed(new WantInput.Receiving(nameOf(peer)), List.of());
    }

    // ---- the client

    private void feed(WantInput input, List<BitswapMessage.Payload> received) {
        if (closed) {
            driver.stop();
            return;
        }
        blocks = received;
        driver.feed(input);
        blocks = List.of();
    }

    private void perform(WantOutput output) {
        switch (output) {
            case WantOutput.Send send -> send(send);
            case WantOutput.Deliver(long id, Multihash hash, int index, int count) -> {
                host.incrementCounter("bitswap-block-received");
                withSession(
                        id,
                        open -> open.session().deliver(hash, blocks.get(index).data(), count));
            }
            case WantOutput.Search search -> withSession(search.session(), open -> search(open, search.missing()));
            case WantOutput.Stalled stalled ->
                withSession(stalled.session(), open -> open.session().fail(explain(stalled, open)));
            case WantOutput.Noticed noticed ->
                host.incrementCounter("bitswap-" + noticed.event().name().toLowerCase(Locale.ROOT));
        }
    }

    private void withSession(long id, Consumer<OpenSession> action) {
        OpenSession open = sessions.get(id);
        if (open != null) {
            action.accept(open);
        }
    }

    private void send(WantOutput.Send send) {
        GatewaySource gateway = gateways.get(send.source());
        PeerId peer = peersByName.get(send.source());
        if (gateway != null) {
            gateway.send(send.entries());
        } else if (peer != null) {
            peers.streams(peer).ifPresent(out -> {
                boolean expectsBlocks = out.version != BitswapVersion.V1_2
                        || send.entries().stream().anyMatch(entry -> entry.kind() == BitswapMessage.Kind.WANT_BLOCK);
                if (expectsBlocks) {
                    peers.markActive(peer);
                    if (providers.add(peer)) {
                        memory.expectBlocks(peer, true);
                    }
                }
                out.send(BitswapCodec.encode(BitswapMessage.request(send.entries()), out.version), () -> {});
            });
        }
    }

    /** Starling announces roots, and Kubo announces every block, so a session that is stuck also looks up the block that it lacks. */
    private void search(OpenSession open, @Nullable Cid missing) {
        known.reconnect();
        open.search().start(open.session().root());
        if (missing != null) {
            open.search().start(missing);
        }
    }

    private PeerException explain(WantOutput.Stalled stalled, OpenSession open) {
        List<String> reasons = new ArrayList<>();
        describe(withoutFailedGateways(stalled.lacking(), reasons), " does not have it", " do not have it", reasons);
        describe(stalled.corrupt(), " sent corrupt blocks", " sent corrupt blocks", reasons);
        describe(withoutFailedGateways(stalled.silent(), reasons), " did not respond", " did not respond", reasons);
        if (reasons.isEmpty()) {
            reasons.add("no Bitswap peer is connected");
        }
        reasons.addAll(known.problems(peers));
        reasons.addAll(open.search().findings(peers));
        String message = "the block " + stalled.missing() + " did not arrive in time: " + String.join("; ", reasons);
        return open.search().hasFoundProviders()
                ? new PeerException(PeerException.Code.TIMEOUT, message)
                : Subcode.NO_PROVIDER.exception(PeerException.Code.TIMEOUT, message);
    }

    /** Adds the reason of each gateway whose last request has failed, and returns the other sources. */
    private List<String> withoutFailedGateways(List<String> sources, List<String> reasons) {
        List<String> others = new ArrayList<>();
        for (String source : sources) {
            GatewaySource gateway = gateways.get(source);
            if (gateway != null && gateway.problem() != null) {
                reasons.add("the gateway " + source + " failed: " + gateway.problem());
            } else {
                others.add(source);
            }
        }
        return others;
    }

    private static void describe(List<String> sources, String singular, String plural, List<String> reasons) {
        if (!sources.isEmpty()) {
            reasons.add(sources.size() == 1 ? sources.getFirst() + singular : sources.size() + " peers" + plural);
        }
    }
}
