package dev.starling.cli.session;

import dev.starling.cli.address.StreamAddressConverter;
import dev.starling.cli.frame.Console;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.listen.OptionalListeners;
import dev.starling.internal.host.netcheck.AddressScope;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.node.network.FleetRelay;
import dev.starling.node.network.HostNetwork;
import dev.starling.node.network.NetworkSettings;
import dev.starling.peer.PeerOptions;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The network options of {@code expose}, {@code forward} and {@code up}. */
public final class TunnelHostOptions {
    private static final int SEND_BUFFER_BYTES = 1 << 20;

    @Mixin
    private final BootstrapOption bootstrap = new BootstrapOption(
            10,
            "Server ('starling seed' or a DHT node) through which the two sides find each other, as HOST:PORT or multiaddr; may be repeated. Default: the server that 'starling init' configured.");

    @Option(
            names = "--listen",
            paramLabel = "MULTIADDR",
            converter = StreamAddressConverter.class,
            order = 11,
            description =
                    "Address to listen on for other peers; may be repeated. Default: all interfaces if peers on other machines are configured, as with --mdns or --bootstrap, and otherwise loopback.")
    private List<Multiaddr> listen = new ArrayList<>();

    @Option(
            names = "--mdns",
            order = 12,
            description = "Discover peers on the local network by multicast DNS, and let them discover this one.")
    private boolean mdns;

    @Option(
            names = "--private",
            order = 13,
            description = "Accept DHT nodes at private IP addresses, such as 10.0.0.7, as in a network of your own.")
    private boolean privateAddresses;

    @Mixin
    private final RouterOptions router = new RouterOptions();

    private boolean substituted;
    private int port;
    private boolean allInterfaces;

    public TunnelHostOptions() {}

    /** Returns the options of a command that declares its network options itself. */
    public static TunnelHostOptions of(
            List<Multiaddr> bootstrap, List<Multiaddr> listen, boolean mdns, boolean privateAddresses) {
        TunnelHostOptions options = new TunnelHostOptions();
        options.bootstrap.replace(bootstrap);
        options.listen = listen;
        options.mdns = mdns;
        options.privateAddresses = privateAddresses;
        return options;
    }

    public List<Multiaddr> bootstrap() {
        return bootstrap.addresses();
    }

    /** Replaces the bootstrap peers, before a session uses them. */
    public void bootstrap(List<Multiaddr> peers) {
        bootstrap.replace(peers);
    }

    public List<Multiaddr> listen() {
        return listen;
    }

    /** Makes the hosts that open later listen at substitutes for the chosen addresses. */
    public void listenInstead(List<Multiaddr> addresses) {
        listen = addresses;
        substituted = true;
    }

    /** Returns whether the hosts listen at addresses that the user has chosen, which will be valid in the next run too. */
    boolean hasLastingAddresses() {
        return hasListenAddress() && !substituted;
    }

    /** Returns the listen addresses with free ports, which are on the interfaces that the user chose. */
    public List<Multiaddr> listenAtFreePorts() {
        return listen.stream().map(HostNetwork::atFreePort).toList();
    }

    public boolean usesMdns() {
        return mdns;
    }

    boolean hasListenAddress() {
        return !listen.isEmpty();
    }

    boolean isPrivate(List<Multiaddr> nodes) {
        return privateAddresses || isLocal(nodes);
    }

    private static boolean isLocal(List<Multiaddr> nodes) {
        return nodes.stream().allMatch(address -> AddressScope.of(address) == AddressScope.THIS_MACHINE);
    }

    /** A larger send buffer lets a connection's thread pass a whole socket read to the event loop at once. */
    private static void tune(PeerOptions options) {
        Tunnels.allowManyConnections(options);
        options.yamux(yamux -> yamux.sending(yamux.sending()
                .buffers(
                        SEND_BUFFER_BYTES,
                        yamux.sending().lowBufferBytes(),
                        yamux.sending().totalBytesMax())));
    }

    /** Listens only at the addresses of {@code --listen}, and contacts nobody. */
    void applyListeners(PeerOptions options) {
        tune(options);
        listen.forEach(address -> options.listen(address.toString()));
    }

    /** Listens at free ports, which hole punching needs. */
    void applyFreePorts(PeerOptions options, List<Multiaddr> nodes, Console console) {
        if (!listen.isEmpty()) {
            listenAtFreePorts().forEach(address -> options.listen(address.toString()));
        } else {
            NetworkSettings.Listeners defaults = defaultListeners(nodes);
            defaults.required().forEach(address -> options.listen(address.toString()));
            PeerSettings.of(options)
                    .listenIfPossible(defaults.optional(), staysOnLoopback(nodes) ? _ -> {} : console::note);
        }
    }

    /**
     * Changes the listeners that the host has without {@code --listen}.
     *
     * @param fixedPort the port for TCP and QUIC, or 0
     * @param everywhere whether to use all interfaces even if no other option leads beyond this machine
     */
    public void listenByDefault(int fixedPort, boolean everywhere) {
        port = fixedPort;
        allInterfaces = everywhere;
    }

    /** Returns whether the default listeners are on loopback with these bootstrap peers. */
    public boolean staysOnLoopback(List<Multiaddr> nodes) {
        return !allInterfaces && !mdns && router.mapPorts.isZero() && isLocal(nodes);
    }

    private NetworkSettings.Listeners defaultListeners(List<Multiaddr> nodes) {
        boolean local = staysOnLoopback(nodes);
        Endpoint at = new Endpoint(local ? IpAddress.LOOPBACK : IpAddress.ANY, port);
        return new NetworkSettings.Listeners(
                List.of(Multiaddr.of(at, "tcp")),
                local ? OptionalListeners.ipv6Beside(at) : OptionalListeners.beside(at, port),
                port == FleetRelay.PORT);
    }

    /** Returns what these options mean for a running host. */
    public NetworkSettings settings(List<String> security) {
        return new NetworkSettings(
                bootstrap.addresses(),
                listen.isEmpty()
                        ? defaultListeners(bootstrap.addresses())
                        : new NetworkSettings.Listeners(listen, List.of(), /* chosen= */ true),
                mdns,
                isPrivate(bootstrap.addresses()),
                router.mapPorts,
                security);
    }

    /** Connects to the bootstrap peers, and starts the discovery and the port mapping that the options ask for. */
    void applyNetwork(PeerOptions options, List<Multiaddr> nodes, Console console) {
        tune(options);
        nodes.forEach(address -> options.bootstrap(address.toString()));
        options.dialMdnsPeers(true).mdns(mdns).mapPorts(router.mapPorts).onPortMapping(console::note);
    }
}
