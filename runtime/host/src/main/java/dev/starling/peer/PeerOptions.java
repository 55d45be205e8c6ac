package dev.starling.peer;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Tracing;
import dev.starling.doors.DoorConfig;
import dev.starling.encoding.Multiaddr;
import dev.starling.liveness.Timing;
import dev.starling.mux.YamuxConfig;
import dev.starling.peer.flow.DefaultResourceLimits;
import dev.starling.peer.flow.DefaultSwarmConfig;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.startup.Libp2pOptional;
import dev.starling.resources.ResourceLimits;
import dev.starling.srp.SrpConfig;
import dev.starling.swarm.SwarmConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a peer, which {@link World#peer(Consumer)} passes to a callback. The defaults work offline and
 * listen only on loopback. A bootstrap peer on another machine makes the peer listen on all interfaces.
 *
 * <pre>{@code
 * Peer peer = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001").bootstrap("192.0.2.7:9001"));
 * }</pre>
 *
 * <p>Most applications need only {@link #listen}, {@link #bootstrap(String)} and perhaps {@link #store(PeerStore)},
 * {@link #mdns(boolean)} or {@link #mapPorts(boolean)}. Each setter modifies and returns this object. The methods
 * without parameters are getters for world implementations. "SRP" stands for the Stream Relay Protocol, on which
 * {@link PeerGroup}s run.
 *
 * <p>No method blocks. This class is not thread-safe. Do not modify an instance after the callback has returned.
 */
public final class PeerOptions {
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
    private Supplier<List<HostProtocol>> builtInProtocols = List::of;
    private boolean indexed;
    private Bytes clusterId = Bytes.EMPTY;
    private SrpConfig srp = SrpConfig.DEFAULT;
    private boolean withSrp = true;
    private @Nullable PeerStore store;
    private @Nullable DatagramTap tap;
    private @Nullable PathDelay pathDelay;
    private String label = "";
    private Tracing tracing = Tracing.NONE;

    /** Creates options with all defaults. */
    public PeerOptions() {}

    /**
     * Sets or adds a listen address. Port 0 selects any free port.
     *
     * <ul>
     *   <li>A libp2p address, such as {@code /ip4/0.0.0.0/tcp/4001} or {@code /ip4/0.0.0.0/tcp/4002/ws}, adds a
     *       listener. A peer can have any number of them.
     *   <li>{@code /ip4/0.0.0.0/udp/0} or {@code HOST:PORT} sets the single main SRP socket, which defaults to a free
     *       port: on all interfaces if an SRP bootstrap peer is on another machine, and otherwise on loopback.
     *       With {@link #srp(boolean) srp(false)}, {@code HOST:PORT} is a libp2p TCP address instead.
     * </ul>
     *
     * @throws PeerException with {@code BAD_ADDRESS} if a libp2p address is malformed. Other addresses are checked when
     *     the peer is opened
     */
    public PeerOptions listen(String address) {
        if (Addresses.isLibp2p(address)) {
            streamListen.add(Addresses.parseLibp2p(address));
        } else {
            listen = address;
            listensForDatagrams = true;
        }
        return this;
    }

    /**
     * Sets whether a peer that has libp2p bootstrap peers but no libp2p {@link #listen} address listens on a free port.
     * The default is true, because only a peer that listens can be reached through a relay and get direct connections
     * through NATs. If all bootstrap peers are on this machine, the port is on loopback. On the real network, the peer
     * also listens on IPv6 and QUIC where it can; its TCP addresses come first.
     */
    public PeerOptions listenByDefault(boolean value) {
        listensByDefault = value;
        return this;
    }

    /**
     * Sets whether this peer reserves slots at relays and accepts connections through them. The default is true. Turn
     * it off for a peer that only dials, especially if another process is reachable under the same identity.
     */
    public PeerOptions reservesRelays(boolean value) {
        reservesRelays = value;
        return this;
    }

    /** Returns the value of {@link #reservesRelays(boolean)}, or false for an outbound-only peer. */
    public boolean reservesRelays() {
        return reservesRelays && !outboundOnly;
    }

    /**
     * Sets whether this peer only uses the services of peers that it connects to. The default is false. Such a peer neither
     * reserves slots at relays nor tests its own addresses. While all those peers are connected directly, it closes its idle
     * connections to relays, bootstrap peers and DHT nodes, which admit only a few from one IP address. It dials them again as
     * soon as a direct path fails or it has to find another peer. Do not use this with topics or documents, whose discovery
     * needs those connections.
     */
    public PeerOptions outboundOnly(boolean value) {
        outboundOnly = value;
        return this;
    }

    /** Returns the value of {@link #outboundOnly(boolean)}. */
    public boolean outboundOnly() {
        return outboundOnly;
    }

    /**
     * Sets the silence after which a peer behind a NAT probes its relays. The default is 20 seconds. After its router has restarted, an
     * idle peer is unreachable for about this long. A shorter interval costs more packets.
     *
     * @throws IllegalArgumentException if the interval is shorter than a second or longer than an hour
     */
    public PeerOptions keepAliveInterval(Duration value) {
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

    /**
     * Adds an external libp2p address to advertise in addition to the listen addresses. Use this behind a port
     * forwarding, a reverse proxy or a container's NAT.
     *
     * @throws PeerException with {@code BAD_ADDRESS} if the address is malformed or has a wildcard IP address or port 0
     */
    public PeerOptions announce(String address) {
        streamAnnounced.add(Addresses.parseAnnounced(address));
        return this;
    }

    /**
     * Sets whether the peer asks the local router to forward its listening ports, including the SRP port, using PCP,
     * NAT-PMP or UPnP. The peer advertises the mapped addresses and removes the mappings when it is closed. A peer that
     * listens only on loopback requests nothing. The default is false, because this changes the router's configuration.
     */
    public PeerOptions mapPorts(boolean value) {
        return mapPorts(value ? Duration.ofSeconds(DoorConfig.LEASE_SECONDS) : Duration.ZERO);
    }

    /**
     * Enables port mapping like {@link #mapPorts(boolean)} with the given lease time instead of two hours. Leases are
     * renewed at half their lifetime. A zero duration disables port mapping.
     */
    public PeerOptions mapPorts(Duration lease) {
        portLease = lease;
        return this;
    }

    /**
     * Sets a listener for human-readable status messages about {@linkplain #mapPorts(boolean) port mapping}, such as
     * the external address or the reason for a failure. The listener runs on the host's event loop and must not block.
     */
    public PeerOptions onPortMapping(Consumer<? super String> listener) {
        portMappingListener = Objects.requireNonNull(listener, "listener");
        return this;
    }

    /**
     * Sets a listener that receives a human-readable warning when a bootstrap peer's id differs from the id in its
     * address. It is called once for each such address, on the host's event loop, and must not block.
     */
    public PeerOptions onWrongBootstrap(Consumer<? super String> listener) {
        wrongBootstrapListener = Objects.requireNonNull(listener, "listener");
        return this;
    }

    /**
     * Sets the libp2p security protocols, most preferred first. The valid names are {@code noise} and {@code tls}, and
     * the default is both in that order. An empty list or another name causes a {@link PeerException} with
     * {@code UNSUPPORTED} when libp2p starts.
     */
    public PeerOptions security(List<String> names) {
        security = List.copyOf(names);
        return this;
    }

    /** Modifies the window sizes and stream limits of the yamux multiplexer. The function receives the current settings. */
    public PeerOptions yamux(UnaryOperator<YamuxConfig> change) {
        yamux = change.apply(yamux);
        return this;
    }

    /** Modifies the libp2p dialing rules and connection limits. The function receives the current ones, which follow the heap. */
    public PeerOptions swarm(UnaryOperator<SwarmConfig> change) {
        swarm = change.apply(swarm);
        return this;
    }

    /**
     * Modifies the resource limits for libp2p connections, streams and memory. The function receives limits derived
     * from the final {@link #swarm(UnaryOperator) swarm} and {@link #yamux(UnaryOperator) yamux} settings, regardless
     * of the order of the calls.
     */
    public PeerOptions resources(UnaryOperator<ResourceLimits> change) {
        UnaryOperator<ResourceLimits> before = resources;
        resources = limits -> change.apply(before.apply(limits));
        return this;
    }

    /**
     * Adds a listener like {@link Peer#onConnection}, but before the peer starts, so that it misses no event. The
     * listener runs on the host's event loop and must not block.
     */
    public PeerOptions onConnection(Consumer<? super ConnectionEvent> listener) {
        Objects.requireNonNull(listener, "listener");
        listeners.add(listener);
        return this;
    }

    /**
     * Adds a protocol that the libp2p host runs from the start, such as a {@code RelayService}. To add one later, use
     * {@link ProtocolHost#add}.
     */
    public PeerOptions protocol(HostProtocol value) {
        protocols.add(value);
        return this;
    }

    /**
     * Sets the factory for the built-in protocols of the libp2p host. Unlike {@link #protocol}, this does not cause
     * libp2p to start. It is meant for world implementations.
     */
    public PeerOptions builtInProtocols(Supplier<List<HostProtocol>> value) {
        builtInProtocols = value;
        return this;
    }

    /** Sets a filter that can reject libp2p connections. By default, all connections are permitted. */
    public PeerOptions gate(ConnectionGate value) {
        Objects.requireNonNull(value, "gate");
        gate = value;
        return this;
    }

    /**
     * Adds a bootstrap peer, through which this peer joins the network.
     *
     * <ul>
     *   <li>{@code HOST:PORT} names a bootstrap node for both stacks. SRP uses that UDP port, and libp2p dials that TCP
     *       port once the application uses libp2p.
     *   <li>{@code /ip4/…/udp/PORT} is for SRP only.
     *   <li>{@code /ip4/…/tcp/PORT}, {@code /dns4/NAME/tcp/PORT/…} and {@code /dnsaddr/NAME}, which resolves to a list,
     *       are for libp2p only. They are dialed at startup, and again while there are
     *       {@linkplain #bootstrapRedialThreshold(int) too few connections}.
     * </ul>
     *
     * @throws PeerException with {@code BAD_ADDRESS} if the address is malformed
     */
    public PeerOptions bootstrap(String address) {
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

    /**
     * Sets the number of libp2p connections below which the bootstrap peers are dialed again, with backoff. The default
     * is 4. Unless it is 0, a peer with topics or documents redials each of its seeds however many connections it has.
     */
    public PeerOptions bootstrapRedialThreshold(int connections) {
        bootstrapBelow = connections;
        return this;
    }

    /**
     * Sets whether the peer advertises itself and discovers others in the local network with multicast DNS. Discovered
     * peers are added to the peer store, so {@link Peer#open(dev.starling.encoding.PeerId, String...)} can reach them.
     * The default is false.
     */
    public PeerOptions mdns(boolean value) {
        mdns = value;
        return this;
    }

    /**
     * Sets whether peers that {@linkplain #mdns(boolean) multicast DNS} discovers are dialed immediately. The default
     * is false. A peer that has joined a topic or opened a document dials them in any case.
     */
    public PeerOptions dialMdnsPeers(boolean value) {
        mdnsDials = value;
        return this;
    }

    /** Adds several bootstrap peers. See {@link #bootstrap(String)}. */
    public PeerOptions bootstrap(List<String> addresses) {
        addresses.forEach(this::bootstrap);
        return this;
    }

    /**
     * Sets whether this peer is an SRP bootstrap node, which the specification calls an indexed peer. Such a node must
     * be publicly reachable, has no cluster and skips NAT detection. The default is false.
     */
    public PeerOptions srpBootstrapNode(boolean value) {
        indexed = value;
        return this;
    }

    /** Sets the application's 32-byte cluster id, which the peer includes in its SRP pings. The default is empty bytes, for no id. */
    public PeerOptions clusterId(Bytes value) {
        clusterId = value;
        return this;
    }

    /**
     * Sets whether the peer runs SRP. Without it, the peer opens no SRP socket, and the methods that need SRP fail with
     * {@code UNSUPPORTED}. The default is true.
     */
    public PeerOptions srp(boolean value) {
        withSrp = value;
        return this;
    }

    /** Modifies the SRP timers and limits. The function receives the current settings. */
    public PeerOptions srp(UnaryOperator<SrpConfig> change) {
        srp = change.apply(srp);
        return this;
    }

    /**
     * Sets the store that persists the peer's state across restarts. The peer closes the store when it is closed. By
     * default, state is held only in memory.
     */
    public PeerOptions store(PeerStore value) {
        store = value;
        return this;
    }

    /** Sets a hook that observes and can drop the peer's SRP datagrams, for testing. */
    public PeerOptions tap(DatagramTap value) {
        tap = value;
        return this;
    }

    /** Sets a hook that delays the peer's inbound traffic, for testing. */
    public PeerOptions pathDelay(PathDelay value) {
        pathDelay = value;
        return this;
    }

    /** Sets a short human-readable name, which appears in traces, messages and web pages. */
    public PeerOptions label(String value) {
        label = value;
        return this;
    }

    /**
     * Enables tracing of dials, streams and forwarded packets. If both peers have tracing enabled, they propagate the
     * trace context of each stream (docs/protocol/tracing.md). Tracing is off by default.
     */
    public PeerOptions tracing(Tracing value) {
        tracing = value;
        return this;
    }

    /**
     * Returns the endpoint to which the main SRP socket should be bound.
     *
     * @throws PeerException with {@code BAD_ADDRESS} if the configured address is not a UDP endpoint
     */
    public Endpoint listenEndpoint() {
        return listensForDatagrams ? Addresses.parseUdp(listen) : DefaultListeners.forSrp(bootstrap, seeds);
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
                || !protocols.stream().allMatch(Libp2pOptional.class::isInstance)
                || mdns;
    }

    /** Returns the listen addresses that {@link #listenByDefault} implies, or an empty list if it does not apply. */
    public List<Multiaddr> defaultLibp2pListenAddresses() {
        return listensByDefault && libp2pListenAddresses().isEmpty()
                ? DefaultListeners.of(libp2pBootstrap())
                : List.of();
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
    public @Nullable PeerStore store() {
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
}
