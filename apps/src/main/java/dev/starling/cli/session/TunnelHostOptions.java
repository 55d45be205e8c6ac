package dev.starling.cli.session;

import dev.starling.cli.address.StreamAddressConverter;
import dev.starling.cli.frame.Console;
import dev.starling.encoding.Multiaddr;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.netcheck.AddressScope;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.listen.DualStack;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The network options of {@code expose}, {@code forward} and {@code up}. */
public final class TunnelHostOptions {
    private static final int SEND_BUFFER_BYTES = 1 << 20;

    @Option(
            names = "--bootstrap",
            paramLabel = "MULTIADDR",
            converter = StreamAddressConverter.class,
            order = 10,
            description =
                    "Server ('starling seed' or a DHT node) through which the two sides find each other, as HOST:PORT or multiaddr; may be repeated. Default: the server that 'starling init' configured.")
    private List<Multiaddr> bootstrap = new ArrayList<>();

    @Option(
            names = "--listen",
            paramLabel = "MULTIADDR",
            converter = StreamAddressConverter.class,
            order = 11,
            description =
                    "Address to listen on for other peers; may be repeated. Default: free ports on loopback. With --mdns or a --bootstrap peer on another machine, all interfaces are used.")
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

    public TunnelHostOptions() {}

    /** Returns the options of a command that declares its network options itself. */
    public static TunnelHostOptions of(
            List<Multiaddr> bootstrap, List<Multiaddr> listen, boolean mdns, boolean privateAddresses) {
        TunnelHostOptions options = new TunnelHostOptions();
        options.bootstrap = bootstrap;
        options.listen = listen;
        options.mdns = mdns;
        options.privateAddresses = privateAddresses;
        return options;
    }

    public List<Multiaddr> bootstrap() {
        return bootstrap;
    }

    /** Replaces the bootstrap peers, before a session uses them. */
    public void bootstrap(List<Multiaddr> peers) {
        bootstrap = peers;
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
        return listen.stream()
                .map(address -> Multiaddr.parse(address.toString().replaceFirst("/(tcp|udp)/[0-9]+", "/$1/0")))
                .toList();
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
        } else if (!mdns && router.mapPorts.isZero() && isLocal(nodes)) {
            DualStack.listenOnTcp(options, DualStack.LOOPBACK);
        } else {
            DualStack.listenOnTcpAndQuic(options, DualStack.ALL_INTERFACES, console::note);
        }
    }

    /** Connects to the bootstrap peers, and starts the discovery and the port mapping that the options ask for. */
    void applyNetwork(PeerOptions options, List<Multiaddr> nodes, Console console) {
        tune(options);
        nodes.forEach(address -> options.bootstrap(address.toString()));
        options.mdns(mdns).dialMdnsPeers(mdns).mapPorts(router.mapPorts).onPortMapping(console::note);
    }
}
