package dev.starling.peer;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Tracing;
import dev.starling.doors.DoorConfig;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.Multiaddr.Component;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.mux.YamuxConfig;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.resources.ResourceLimits;
import dev.starling.srp.SrpConfig;
import dev.starling.swarm.SwarmConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** What can be set when a peer is opened. Every option has a default that works offline on loopback. */
public final class PeerOptions {
    private String listen = "/ip4/127.0.0.1/udp/0";
    private boolean listensForDatagrams;
    private final List<Endpoint> bootstrap = new ArrayList<>();
    private final List<Multiaddr> streamBootstrap = new ArrayList<>();
    /** Bootstrap peers given as {@code HOST:PORT}, as TCP addresses. */
    private final List<Multiaddr> seeds = new ArrayList<>();

    private boolean listensByDefault = true;
    private int bootstrapBelow = 4;
    private boolean mdns;
    private boolean mdnsDials;
    private final List<Multiaddr> streamListen = new ArrayList<>();
    private final List<Multiaddr> streamAnnounced = new ArrayList<>();
    private Duration portLease = Duration.ZERO;
    private Consumer<? super String> portNews = sentence -> {};
    private Consumer<? super String> bootstrapNews = sentence -> {};
    private List<String> security = List.of("noise", "tls");
    private YamuxConfig yamux = YamuxConfig.DEFAULT;
    private SwarmConfig swarm = SwarmConfig.DEFAULT;
    private UnaryOperator<ResourceLimits> resources = limits -> limits;
    private ConnectionGate gate = (remote, peer, outbound) -> true;
    private final List<Consumer<? super ConnectionEvent>> listeners = new ArrayList<>();
    private final List<HostProtocol> protocols = new ArrayList<>();
    private Supplier<List<HostProtocol>> brought = List::of;
    private boolean indexed;
    private Bytes clusterId = Bytes.EMPTY;
    private SrpConfig srp = SrpConfig.DEFAULT;
    private boolean withSrp = true;
    private @Nullable PeerStore store;
    private @Nullable DatagramTap tap;
    private @Nullable PathDelay pathDelay;
    private String label = "";
    private Tracing tracing = Tracing.NONE;

    /** All defaults. */
    public PeerOptions() {}

    /**
     * Where to listen; port 0 for any. {@code /ip4/0.0.0.0/udp/0}, or {@code HOST:PORT}, is the one main socket of the
     * Stream Relay Protocol; {@code /ip4/0.0.0.0/tcp/4001} and {@code …/tcp/4002/ws} are libp2p's, as many as wanted. Of a peer
     * without that protocol {@code HOST:PORT} is libp2p's, too, over TCP.
     */
    public PeerOptions listen(String address) {
        if (Addresses.isOfHost(address)) {
            streamListen.add(Addresses.stream(address));
        } else {
            listen = address;
            listensForDatagrams = true;
        }
        return this;
    }

    /**
     * Whether a peer that has libp2p bootstrap peers and no libp2p {@link #listen} address listens on a free port. This is on unless it is
     * turned off, because only a peer that listens can be reached through a relay and get direct connections through NATs. If all bootstrap
     * peers are on this machine, the port is on loopback.
     */
    public PeerOptions listenByDefault(boolean value) {
        listensByDefault = value;
        return this;
    }

    /**
     * Adds a libp2p address at which others reach this peer though it does not listen there itself, as behind a NAT that
     * forwards a port, a proxy, or in a container: they are told of it beside those of {@link #listen}.
     */
    public PeerOptions announce(String address) {
        Multiaddr parsed = Addresses.stream(address);
        boolean anyPort = parsed.first(MultiaddrProtocol.TCP)
                .or(() -> parsed.first(MultiaddrProtocol.UDP))
                .map(Component::text)
                .filter("0"::equals)
                .isPresent();
        if (anyPort || parsed.endpoint().filter(at -> at.ip().isAny()).isPresent()) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS,
                    "cannot announce " + address
                            + ": nobody can be reached at it; name the address and port that others use");
        }
        streamAnnounced.add(parsed);
        return this;
    }

    /**
     * Whether a peer in a home asks the router there to let strangers in to the ports on which it listens (PCP, NAT-PMP or
     * UPnP), that of the Stream Relay Protocol among them. What is mapped is told to others, and taken back when the peer is closed. Off unless set: it changes what the
     * router does. A peer that listens on loopback only asks for nothing.
     */
    public PeerOptions mapPorts(boolean value) {
        return mapPorts(value ? Duration.ofSeconds(DoorConfig.LEASE_SECONDS) : Duration.ZERO);
    }

    /** The same with leases of this length, which are renewed at half of it; zero for off. */
    public PeerOptions mapPorts(Duration lease) {
        portLease = lease;
        return this;
    }

    /**
     * Tells people, a sentence at a time, what becomes of {@link #mapPorts}: where strangers reach the peer now, or why they do not.
     * On the peer's home loop; must not block.
     */
    public PeerOptions onPortMapping(Consumer<? super String> listener) {
        portNews = listener;
        return this;
    }

    /**
     * Tells people in a sentence, once for each address, that a peer to begin with has another id than its address names. On the peer's
     * home loop; must not block.
     */
    public PeerOptions onWrongBootstrap(Consumer<? super String> listener) {
        bootstrapNews = listener;
        return this;
    }

    /** How libp2p connections are secured, preferred first: {@code noise}, {@code tls}. */
    public PeerOptions security(List<String> names) {
        security = List.copyOf(names);
        return this;
    }

    /** Changes the numbers of libp2p's stream multiplexer. */
    public PeerOptions yamux(UnaryOperator<YamuxConfig> change) {
        yamux = change.apply(yamux);
        return this;
    }

    /** Changes whom libp2p connects to and how many it lets in. */
    public PeerOptions swarm(UnaryOperator<SwarmConfig> change) {
        swarm = change.apply(swarm);
        return this;
    }

    /**
     * Changes what libp2p's connections and streams may take of this machine. What is given to change follows from the
     * numbers of {@link #swarm} and {@link #yamux}, whichever of these is called first.
     */
    public PeerOptions resources(UnaryOperator<ResourceLimits> change) {
        UnaryOperator<ResourceLimits> before = resources;
        resources = limits -> change.apply(before.apply(limits));
        return this;
    }

    /**
     * Tells of what becomes of libp2p connections and streams from the very first on, as {@link Peer#onConnection} does
     * from its call on.
     */
    public PeerOptions onConnection(Consumer<? super ConnectionEvent> listener) {
        listeners.add(listener);
        return this;
    }

    /** Adds a protocol that the libp2p host speaks from the very first on; {@link ProtocolHost#add} does so later. */
    public PeerOptions protocol(HostProtocol value) {
        protocols.add(value);
        return this;
    }

    /**
     * Protocols that a libp2p host brings along where there is one; a peer that has no use for a host gets none for their sake. For
     * worlds.
     */
    public PeerOptions brings(Supplier<List<HostProtocol>> value) {
        brought = value;
        return this;
    }

    /** Asks the application about each libp2p connection. */
    public PeerOptions gate(ConnectionGate value) {
        gate = value;
        return this;
    }

    /**
     * Adds a bootstrap peer. {@code HOST:PORT} names a seed for both stacks: the Stream Relay Protocol uses that UDP port, and libp2p
     * dials that TCP port once the application uses libp2p. {@code /ip4/…/udp/PORT} is for the Stream Relay Protocol only. {@code
     * /ip4/…/tcp/PORT}, {@code /dns4/NAME/tcp/PORT/…} and {@code /dnsaddr/NAME}, which stands for a list, are for libp2p only: they are
     * dialed at the start, and again while there are too few connections.
     */
    public PeerOptions bootstrap(String address) {
        if (Addresses.isOfHost(address)) {
            streamBootstrap.add(Addresses.stream(address));
        } else if (Addresses.isHostAndPort(address)) {
            Multiaddr seed = Addresses.stream(address);
            seeds.add(seed);
            seed.endpoint().ifPresent(bootstrap::add);
        } else {
            bootstrap.add(Addresses.udp(address));
        }
        return this;
    }

    /** With fewer libp2p connections than this the peers to begin with are dialed again; 4 where nobody says more. */
    public PeerOptions bootstrapBelow(int connections) {
        bootstrapBelow = connections;
        return this;
    }

    /**
     * Whether the peer looks for others in the local network by multicast DNS, and lets them find it. Who is found is kept
     * in the book of peers, so that {@link Peer#open(dev.starling.encoding.PeerId, String...)} reaches them.
     */
    public PeerOptions mdns(boolean value) {
        mdns = value;
        return this;
    }

    /** Whether who is found by {@link #mdns} is connected to at once. */
    public PeerOptions mdnsDials(boolean value) {
        mdnsDials = value;
        return this;
    }

    /** Adds several, as {@link #bootstrap(String)}. */
    public PeerOptions bootstrap(List<String> addresses) {
        addresses.forEach(this::bootstrap);
        return this;
    }

    /** Whether this is an indexed peer ("seed"): publicly reachable, without a cluster, never asking for its NAT type. */
    public PeerOptions indexed(boolean value) {
        indexed = value;
        return this;
    }

    /** The application's cluster id (32 bytes) that stands in the peer's own pings; empty for none. */
    public PeerOptions clusterId(Bytes value) {
        clusterId = value;
        return this;
    }

    /**
     * Whether the peer speaks the Stream Relay Protocol; one that does not opens no UDP socket, and what needs the protocol
     * fails with {@code UNSUPPORTED}.
     */
    public PeerOptions srp(boolean value) {
        withSrp = value;
        return this;
    }

    /** Changes the protocol's settings. */
    public PeerOptions srp(UnaryOperator<SrpConfig> change) {
        srp = change.apply(srp);
        return this;
    }

    /** Where the peer's state outlives it; without one it lives in memory. Closed with the peer. */
    public PeerOptions store(PeerStore value) {
        store = value;
        return this;
    }

    /** Who sees, and may stop, the datagrams of the Stream Relay Protocol. */
    public PeerOptions tap(DatagramTap value) {
        tap = value;
        return this;
    }

    /** How long everything that comes is held back before the peer sees it. */
    public PeerOptions pathDelay(PathDelay value) {
        pathDelay = value;
        return this;
    }

    /** A short name for people, in traces and on pages. */
    public PeerOptions label(String value) {
        label = value;
        return this;
    }

    /**
     * Records spans of what the peer does: dials, streams, packets that come by. With it on, peers tell each other the trace
     * that a stream belongs to, where both do so (docs/protocol/tracing.md). Off unless set.
     */
    public PeerOptions tracing(Tracing value) {
        tracing = value;
        return this;
    }

    /** The endpoint to bind. */
    public Endpoint listenEndpoint() {
        return Addresses.udp(listen);
    }

    /** The bootstrap peers of the Stream Relay Protocol that are given by IP address. */
    public List<Endpoint> bootstrapEndpoints() {
        List<Endpoint> endpoints = new ArrayList<>(bootstrap);
        if (!withSrp) {
            seeds.forEach(seed -> seed.endpoint().ifPresent(endpoints::remove));
        }
        return List.copyOf(endpoints);
    }

    /** The bootstrap peers that are given as {@code NAME:PORT}, which both stacks have to resolve. */
    public List<Multiaddr> bootstrapNames() {
        return seeds.stream().filter(seed -> seed.endpoint().isEmpty()).toList();
    }

    /** The libp2p bootstrap peers. */
    public List<Multiaddr> streamBootstrap() {
        List<Multiaddr> all = new ArrayList<>(streamBootstrap);
        all.addAll(seeds);
        return List.copyOf(all);
    }

    /** Whether these options ask for libp2p. If they do not, the peer starts libp2p when the application first uses it. */
    public boolean startsLibp2p() {
        return !streamAddresses().isEmpty()
                || !streamBootstrap.isEmpty()
                || (!withSrp && !seeds.isEmpty())
                || !protocols.isEmpty()
                || mdns;
    }

    /** The addresses of {@link #listenByDefault}; empty where it does not apply. */
    public List<Multiaddr> defaultStreamAddresses() {
        return listensByDefault && streamAddresses().isEmpty() ? DefaultListeners.of(streamBootstrap()) : List.of();
    }

    public boolean mdns() {
        return mdns;
    }

    public boolean mdnsDials() {
        return mdnsDials;
    }

    public int bootstrapBelow() {
        return bootstrapBelow;
    }

    /** Where to listen for libp2p connections. */
    public List<Multiaddr> streamAddresses() {
        List<Multiaddr> all = new ArrayList<>(streamListen);
        if (!withSrp && listensForDatagrams && !isMultiaddr(listen)) {
            all.add(Addresses.stream(listen));
        }
        return List.copyOf(all);
    }

    /** An address of the Stream Relay Protocol that is of no use, as the peer does not speak it. */
    public Optional<String> unusedAddress() {
        return !withSrp && listensForDatagrams && isMultiaddr(listen) ? Optional.of(listen) : Optional.empty();
    }

    private static boolean isMultiaddr(String address) {
        return address.strip().startsWith("/");
    }

    /** What others are told of beside {@link #streamAddresses}. */
    public List<Multiaddr> announced() {
        return List.copyOf(streamAnnounced);
    }

    /** How long a router is to let strangers in before it is asked again; zero where it is not asked. */
    public Duration portLease() {
        return portLease;
    }

    /** Who is told by {@link #onWrongBootstrap}. */
    public Consumer<? super String> bootstrapNews() {
        return bootstrapNews;
    }

    /** Who is told by {@link #onPortMapping}. */
    public Consumer<? super String> portNews() {
        return portNews;
    }

    public List<String> security() {
        return security;
    }

    public YamuxConfig yamux() {
        return yamux;
    }

    public SwarmConfig swarm() {
        return swarm;
    }

    public ResourceLimits resources() {
        return resources.apply(HostLimits.of(swarm, yamux));
    }

    /** Who is told of connections from the beginning. */
    public List<Consumer<? super ConnectionEvent>> listeners() {
        return List.copyOf(listeners);
    }

    /** What the libp2p host speaks beside its own protocols. */
    public List<HostProtocol> protocols() {
        return List.copyOf(protocols);
    }

    /** Those of {@link #brings}, made now. */
    public List<HostProtocol> brought() {
        return brought.get();
    }

    public ConnectionGate gate() {
        return gate;
    }

    public boolean isIndexed() {
        return indexed;
    }

    public Bytes clusterId() {
        return clusterId;
    }

    public boolean withSrp() {
        return withSrp;
    }

    public SrpConfig srp() {
        return srp;
    }

    public @Nullable PeerStore store() {
        return store;
    }

    public @Nullable DatagramTap tap() {
        return tap;
    }

    public @Nullable PathDelay pathDelay() {
        return pathDelay;
    }

    public Tracing tracing() {
        return tracing;
    }

    public String label() {
        return label;
    }
}
