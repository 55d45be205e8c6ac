package dev.starling.internal.host.spi;

import dev.starling.config.ResourceLimits;
import dev.starling.config.SrpConfig;
import dev.starling.config.SwarmConfig;
import dev.starling.config.YamuxConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.core.Tracing;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.Addresses;
import dev.starling.internal.host.DatagramTap;
import dev.starling.internal.host.PathDelay;
import dev.starling.internal.host.flow.DefaultResourceLimits;
import dev.starling.internal.host.flow.DefaultSwarmConfig;
import dev.starling.internal.host.listen.OptionalListeners;
import dev.starling.internal.host.listen.StartupHook;
import dev.starling.internal.libp2p.liveness.Timing;
import dev.starling.internal.nat.portmapping.PortMappingConfig;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.ConnectionGate;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.PeerStore;
import dev.starling.peer.protocol.HostProtocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link PeerOptions}, with the getters that the worlds and the host use. It is not thread-safe. */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public final class PeerSettings implements PeerOptions {
    private String listen = "/ip4/127.0.0.1/udp/0";
    private boolean listensForDatagrams;
    private final List<Endpoint> bootstrap = new ArrayList<>();
    private final List<Multiaddr> streamBootstrap = new ArrayList<>();
    /** Bootstrap peers given as {@code HOST:PORT}, as TCP addresses. */
    private final List<Multiaddr> seeds = new ArrayList<>();

    private boolean listensByDefault = true;
    private boolean reservesRelays = true;
    private boolean outboundOnly;
    private Duration keepAliveInterval = Duration.ofNanos(Timing.KEEP_ALIVE_NS);
    private int bootstrapBelow = 4;
    private boolean mdns;
    private boolean mdnsDials;
    private final List<Multiaddr> streamListen = new ArrayList<>();
    private final List<Multiaddr> streamAnnounced = new ArrayList<>();
    private Duration portLease = Duration.ZERO;
    private Consumer<? super String> portMappingListener = message -> {};
    private Consumer<? super String> wrongBootstrapListener = message -> {};
    private List<String> security = List.of("noise", "tls");
    private YamuxConfig yamux = YamuxConfig.DEFAULT;
    private SwarmConfig swarm = DefaultSwarmConfig.of(Runtime.getRuntime().maxMemory());
    private UnaryOperator<ResourceLimits> resources = limits -> limits;
    private ConnectionGate gate = (remote, peer, outbound) -> true;
    private final List<Consumer<? super ConnectionEvent>> listeners = new ArrayList<>();
    private final List<HostProtocol> protocols = new ArrayList<>();
    private final List<StartupHook> startupHooks = new ArrayList<>();
    private final List<OptionalListeners> optionalListeners = new ArrayList<>();
    private List<Multiaddr> rememberedAddresses = List.of();
    private Supplier<List<HostProtocol>> builtInProtocols = List::of;
    private boolean indexed;
    private Bytes clusterId = Bytes.EMPTY;
    private SrpConfig srp = SrpConfig.DEFAULT;
    private boolean withSrp = true;
    private @Nullable InternalStore store;
    private @Nullable DatagramTap tap;
    private @Nullable PathDelay pathDelay;
    private String label = "";
    private Tracing tracing = Tracing.NONE;

    /** Creates options with all defaults. */
    public PeerSettings() {}

    /** Returns the settings that a world has passed to an application's callback. */
    public static PeerSettings of(PeerOptions options) {
        return Internals.cast(options, PeerSettings.class);
    }

    @Override
    public PeerSettings listen(String address) {
        if (Addresses.isLibp2p(address)) {
            streamListen.add(Addresses.parseLibp2p(address));
        } else {
            listen = address;
            listensForDatagrams = true;
        }
        return this;
    }

    @Override
    public PeerSettings listenByDefault(boolean value) {
        listensByDefault = value;
        return this;
    }

    @Override
    public PeerSettings reservesRelays(boolean value) {
        reservesRelays = value;
        return this;
    }

    /** Returns the value of {@link #reservesRelays(boolean)}, or false for an outbound-only peer. */
    public boolean reservesRelays() {
        return reservesRelays && !outboundOnly;
    }

    @Override
    public PeerSettings outboundOnly(boolean value) {
        outboundOnly = value;
        return this;
    }

    /** Returns the value of {@link #outboundOnly(boolean)}. */
    public boolean outboundOnly() {
        return outboundOnly;
    }

    @Override
    public PeerSettings keepAliveInterval(Duration value) {
        if (value.compareTo(Duration.ofSeconds(1)) < 0 || value.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException(
                    "keepAliveInterval must be between a second and an hour, but is " + value);
        }
        keepAliveInterval = value;
        return this;
    }

    /** Returns the value of {@link #keepAliveInterval(Duration)}. */
    public Duration keepAliveInterval() {
        return keepAliveInterval;
    }

    @Override
    public PeerSettings announce(String address) {
        streamAnnounced.add(Addresses.parseAnnounced(address));
        return this;
    }

    @Override
    public PeerSettings mapPorts(boolean value) {
        return mapPorts(value ? Duration.ofSeconds(PortMappingConfig.LEASE_SECONDS) : Duration.ZERO);
    }

    @Override
    public PeerSettings mapPorts(Duration lease) {
        portLease = lease;
        return this;
    }

    @Override
    public PeerSettings onPortMapping(Consumer<? super String> listener) {
        portMappingListener = Objects.requireNonNull(listener, "listener");
        return this;
    }

    @Override
    public PeerSettings onWrongBootstrap(Consumer<? super String> listener) {
        wrongBootstrapListener = Objects.requireNonNull(listener, "listener");
        return this;
    }

    @Override
    public PeerSettings security(List<String> names) {
        security = List.copyOf(names);
        return this;
    }

    @Override
    public PeerSettings yamux(UnaryOperator<YamuxConfig> change) {
        yamux = change.apply(yamux);
        return this;
    }

    @Override
    public PeerSettings swarm(UnaryOperator<SwarmConfig> change) {
        swarm = change.apply(swarm);
        return this;
    }

    @Override
    public PeerSettings resources(UnaryOperator<ResourceLimits> change) {
        UnaryOperator<ResourceLimits> before = resources;
        resources = limits -> change.apply(before.apply(limits));
        return this;
    }

    @Override
    public PeerSettings onConnection(Consumer<? super ConnectionEvent> listener) {
        Objects.requireNonNull(listener, "listener");
        listeners.add(listener);
        return this;
    }

    @Override
    public PeerSettings protocol(HostProtocol value) {
        protocols.add(value);
        return this;
    }

    /** Adds a protocol that also runs when the listeners are bound, and does not cause libp2p to start. */
    public PeerSettings startupHook(StartupHook hook) {
        startupHooks.add(hook);
        return protocol(hook);
    }

    public List<StartupHook> startupHooks() {
        return List.copyOf(startupHooks);
    }

    /**
     * Adds listen addresses without which the peer can run.
     *
     * @param failures receives a message for each address that cannot be bound
     */
    public PeerSettings listenIfPossible(List<Multiaddr> addresses, Consumer<String> failures) {
        optionalListeners.add(new OptionalListeners(addresses, failures));
        return this;
    }

    public List<OptionalListeners> optionalListeners() {
        return List.copyOf(optionalListeners);
    }

    /** Listens on TCP, and if possible on its IPv6 counterpart. A failure of the latter is only counted. */
    public PeerSettings listenOnTcp(Endpoint at) {
        return listen(Multiaddr.of(at, "tcp").toString())
                .listenIfPossible(OptionalListeners.ipv6Beside(at), failure -> {});
    }

    /** Listens on TCP, and if possible on IPv6 and on a free QUIC port, which the traversal of symmetric NATs needs. */
    public PeerSettings listenOnTcpAndQuic(Endpoint at, Consumer<String> failures) {
        return listen(Multiaddr.of(at, "tcp").toString()).listenIfPossible(OptionalListeners.beside(at, 0), failures);
    }

    /** Sets the addresses of the peers that an earlier run has reached, which are dialed if no bootstrap peer responds. */
    public PeerSettings rememberedAddresses(List<Multiaddr> addresses) {
        rememberedAddresses = List.copyOf(addresses);
        return this;
    }

    public List<Multiaddr> rememberedAddresses() {
        return rememberedAddresses;
    }

    /**
     * Sets the factory for the built-in protocols of the libp2p host. Unlike {@link #protocol}, this does not cause
     * libp2p to start. It is meant for world implementations.
     */
    public PeerSettings builtInProtocols(Supplier<List<HostProtocol>> value) {
        builtInProtocols = value;
        return this;
    }

    @Override
    public PeerSettings gate(ConnectionGate value) {
        Objects.requireNonNull(value, "gate");
        gate = value;
        return this;
    }

    @Override
    public PeerSettings bootstrap(String address) {
        if (Addresses.isLibp2p(address)) {
            streamBootstrap.add(Addresses.parseLibp2p(address));
        } else if (Addresses.isHostAndPort(address)) {
            Multiaddr seed = Addresses.parseLibp2p(address);
            seeds.add(seed);
            seed.endpoint().ifPresent(bootstrap::add);
        } else {
            bootstrap.add(Addresses.parseUdp(address));
        }
        return this;
    }

    @Override
    public PeerSettings bootstrapRedialThreshold(int connections) {
        bootstrapBelow = connections;
        return this;
    }

    @Override
    public PeerSettings mdns(boolean value) {
        mdns = value;
        return this;
    }

    @Override
    public PeerSettings dialMdnsPeers(boolean value) {
        mdnsDials = value;
        return this;
    }

    @Override
    public PeerSettings bootstrap(List<String> addresses) {
        addresses.forEach(this::bootstrap);
        return this;
    }

    @Override
    public PeerSettings srpBootstrapNode(boolean value) {
        indexed = value;
        return this;
    }

    @Override
    public PeerSettings clusterId(Bytes value) {
        clusterId = value;
        return this;
    }

    @Override
    public PeerSettings srp(boolean value) {
        withSrp = value;
        return this;
    }

    @Override
    public PeerSettings srp(UnaryOperator<SrpConfig> change) {
        srp = change.apply(srp);
        return this;
    }

    @Override
    public PeerSettings store(PeerStore value) {
        store = InternalStore.of(value);
        return this;
    }

    /** Sets a hook that observes and can drop the peer's SRP datagrams, for testing. */
    public PeerSettings tap(DatagramTap value) {
        tap = value;
        return this;
    }

    /** Sets a hook that delays the peer's inbound traffic, for testing. */
    public PeerSettings pathDelay(PathDelay value) {
        pathDelay = value;
        return this;
    }

    @Override
    public PeerSettings label(String value) {
        label = value;
        return this;
    }

    @Override
    public PeerSettings tracing(Tracing value) {
        tracing = value;
        return this;
    }

    /**
     * Returns the endpoint to which the main SRP socket should be bound.
     *
     * @throws dev.starling.peer.PeerException with {@code BAD_ADDRESS} if the configured address is not a UDP endpoint
     */
    public Endpoint listenEndpoint() {
        return listensForDatagrams ? Addresses.parseUdp(listen) : defaultSrpEndpoint(bootstrap, seeds);
    }

    /** Returns the SRP bootstrap peers that were given by IP address. */
    public List<Endpoint> bootstrapEndpoints() {
        List<Endpoint> endpoints = new ArrayList<>(bootstrap);
        if (!withSrp) {
            seeds.forEach(seed -> seed.endpoint().ifPresent(endpoints::remove));
        }
        return List.copyOf(endpoints);
    }

    /** Returns the bootstrap peers that were given as {@code NAME:PORT}, which both stacks have to resolve. */
    public List<Multiaddr> bootstrapNames() {
        return seeds.stream().filter(seed -> seed.endpoint().isEmpty()).toList();
    }

    /** Returns the libp2p bootstrap peers. */
    public List<Multiaddr> libp2pBootstrap() {
        List<Multiaddr> all = new ArrayList<>(streamBootstrap);
        all.addAll(seeds);
        return List.copyOf(all);
    }

    /** Returns whether these options require libp2p at startup. Otherwise the peer starts libp2p when the application first uses it. */
    public boolean startsLibp2p() {
        return !libp2pListenAddresses().isEmpty()
                || !streamBootstrap.isEmpty()
                || (!withSrp && !seeds.isEmpty())
                || !optionalListeners.isEmpty()
                || protocols.size() > startupHooks.size()
                || mdns;
    }

    /** Returns the listen addresses that {@link #listenByDefault} implies, or an empty list if it does not apply. */
    public List<Multiaddr> defaultLibp2pListenAddresses() {
        return listensByDefault && libp2pListenAddresses().isEmpty() ? defaultListeners(libp2pBootstrap()) : List.of();
    }

    /** Returns whether multicast DNS is enabled. */
    public boolean mdns() {
        return mdns;
    }

    /** Returns whether peers that multicast DNS discovers are dialed immediately. */
    public boolean dialMdnsPeers() {
        return mdnsDials;
    }

    /** Returns the number of libp2p connections below which the bootstrap peers are dialed again. */
    public int bootstrapRedialThreshold() {
        return bootstrapBelow;
    }

    /** Returns the configured libp2p listen addresses. */
    public List<Multiaddr> libp2pListenAddresses() {
        List<Multiaddr> all = new ArrayList<>(streamListen);
        if (!withSrp && listensForDatagrams && !isMultiaddr(listen)) {
            all.add(Addresses.parseLibp2p(listen));
        }
        return List.copyOf(all);
    }

    /** Returns the configured SRP listen address if it is ignored because SRP is disabled. */
    public Optional<String> ignoredSrpAddress() {
        return !withSrp && listensForDatagrams && isMultiaddr(listen) ? Optional.of(listen) : Optional.empty();
    }

    private static boolean isMultiaddr(String address) {
        return address.strip().startsWith("/");
    }

    /** Returns the addresses that were added with {@link #announce}. */
    public List<Multiaddr> announced() {
        return List.copyOf(streamAnnounced);
    }

    /** Returns the lease time for port mappings, or zero if port mapping is disabled. */
    public Duration portLease() {
        return portLease;
    }

    /** Returns the listener that was set with {@link #onWrongBootstrap}. */
    public Consumer<? super String> wrongBootstrapListener() {
        return wrongBootstrapListener;
    }

    /** Returns the listener that was set with {@link #onPortMapping}. */
    public Consumer<? super String> portMappingListener() {
        return portMappingListener;
    }

    /** Returns the names of the libp2p security protocols, most preferred first. */
    public List<String> security() {
        return security;
    }

    /** Returns the yamux settings. */
    public YamuxConfig yamux() {
        return yamux;
    }

    /** Returns the libp2p dialing rules and connection limits. */
    public SwarmConfig swarm() {
        return swarm;
    }

    /** Computes the resource limits from the swarm and yamux settings and applies the application's modifications. */
    public ResourceLimits resources() {
        return resources.apply(
                DefaultResourceLimits.of(swarm, yamux, Runtime.getRuntime().maxMemory()));
    }

    /** Returns the listeners that were added with {@link #onConnection}. */
    public List<Consumer<? super ConnectionEvent>> connectionListeners() {
        return List.copyOf(listeners);
    }

    /** Returns the protocols that were added with {@link #protocol}. */
    public List<HostProtocol> protocols() {
        return List.copyOf(protocols);
    }

    /** Creates the built-in protocols by calling the factory that was set with {@link #builtInProtocols}. */
    public List<HostProtocol> createBuiltInProtocols() {
        return builtInProtocols.get();
    }

    /** Returns the filter for libp2p connections. */
    public ConnectionGate gate() {
        return gate;
    }

    /** Returns whether this peer is an SRP bootstrap node. */
    public boolean isSrpBootstrapNode() {
        return indexed;
    }

    /** Returns the cluster id for SRP pings, or empty bytes if it is not set. */
    public Bytes clusterId() {
        return clusterId;
    }

    /** Returns whether the peer runs SRP. */
    public boolean isSrpEnabled() {
        return withSrp;
    }

    /** Returns the SRP timers and limits. */
    public SrpConfig srp() {
        return srp;
    }

    /** Returns the persistent store, or null if state is held only in memory. */
    public @Nullable InternalStore store() {
        return store;
    }

    /** Returns the datagram hook, or null if it is not set. */
    public @Nullable DatagramTap tap() {
        return tap;
    }

    /** Returns the delay hook, or null if it is not set. */
    public @Nullable PathDelay pathDelay() {
        return pathDelay;
    }

    /** Returns the sink for trace spans, which is {@link Tracing#NONE} by default. */
    public Tracing tracing() {
        return tracing;
    }

    /** Returns the label, or an empty string if it is not set. */
    public String label() {
        return label;
    }

    /**
     * Returns one free port for each IP family and transport of the bootstrap peers. The ports are on loopback if all
     * of those peers are on this machine.
     */
    private static List<Multiaddr> defaultListeners(List<Multiaddr> bootstrap) {
        boolean local = bootstrap.stream().allMatch(PeerSettings::isLocal);
        Set<Multiaddr> listeners = new LinkedHashSet<>();
        for (Multiaddr address : bootstrap) {
            boolean v6 = address.has(MultiaddrProtocol.IP6) || address.has(MultiaddrProtocol.DNS6);
            String host = v6 ? (local ? "/ip6/::1" : "/ip6/::") : (local ? "/ip4/127.0.0.1" : "/ip4/0.0.0.0");
            listeners.add(Multiaddr.parse(host + "/tcp/0"));
            if (address.has(MultiaddrProtocol.QUIC_V1)) {
                listeners.add(Multiaddr.parse(host + "/udp/0/quic-v1"));
            }
        }
        return List.copyOf(listeners);
    }

    /** Returns the address of the SRP socket. A socket on loopback cannot send to another machine. */
    private static Endpoint defaultSrpEndpoint(List<Endpoint> bootstrap, List<Multiaddr> seeds) {
        boolean local = bootstrap.stream().allMatch(peer -> peer.ip().isLoopback())
                && seeds.stream().allMatch(PeerSettings::isLocal);
        boolean v6 = !bootstrap.isEmpty()
                && bootstrap.stream().noneMatch(peer -> peer.ip().v4());
        return new Endpoint(IpAddress.parse(v6 ? (local ? "::1" : "::") : (local ? "127.0.0.1" : "0.0.0.0")), 0);
    }

    private static boolean isLocal(Multiaddr address) {
        return address.endpoint()
                .map(endpoint -> endpoint.ip().isLoopback())
                .orElseGet(() -> address.components().getFirst().text().equalsIgnoreCase("localhost"));
    }
}
