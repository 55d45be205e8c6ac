package dev.starling.cli.session;

import dev.starling.cli.address.StreamAddressConverter;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.dht.Dht;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.listen.DualStack;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.node.host.BridgedTopic;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.topics.Gossip;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options by which a peer discovers other peers and is discovered by them. */
public final class DiscoveryOptions {
    @Mixin
    private final BootstrapOption bootstrap = new BootstrapOption(
            10,
            "Address of a peer through which to find the others: any participant, or a server that runs 'starling seed --relay'; may be repeated.");

    @Option(
            names = "--listen",
            paramLabel = "MULTIADDR",
            converter = StreamAddressConverter.class,
            order = 11,
            description =
                    "Address to listen on; may be repeated. Default: a free port on loopback. With --mdns or a --bootstrap peer on another machine, all interfaces are used.")
    private List<Multiaddr> listen = new ArrayList<>();

    @Option(
            names = "--mdns",
            order = 12,
            description = "Discover peers on the local network by multicast DNS, and let them discover this one.")
    private boolean mdns;

    @Option(
            names = "--private",
            order = 13,
            description =
                    "Also connect to private (LAN) addresses that peers on the internet report. By default, these are ignored.")
    private boolean privateAddresses;

    public DiscoveryOptions() {}

    /** Returns whether a bootstrap peer was given. */
    public boolean hasBootstrap() {
        return !bootstrap.addresses().isEmpty();
    }

    /** Whether no option lets this peer find others or be found from another machine. */
    public boolean isIsolated() {
        return bootstrap.addresses().isEmpty() && listen.isEmpty() && !mdns;
    }

    /** Warns if bootstrap peers were given but there is no connection yet. */
    public void warnIfUnconnected(HostSession session, Console console) {
        InternalPeer.of(session.peer())
                .protocolHost()
                .bootstrapProblem()
                .ifPresent(problem -> console.note(problem + "; retrying periodically"));
    }

    /** Prepares the peer's topics. After {@code starling init}, their members are also found through the DHT. */
    public void joinTopics(Peer peer, Shell shell) {
        Gossip gossip = Gossip.on(peer);
        gossip.dialPrivateAddresses(privateAddresses);
        if (hasBootstrap()
                && UserFolders.of(shell.environment())
                        .filter(UserFolders::hasIdentity)
                        .isPresent()) {
            joinDht(peer);
            gossip.discovery(Dht.on(peer).topicDiscovery());
        }
    }

    /** Lets the peer find others by their ids, if it has bootstrap peers. */
    public void joinDht(Peer peer) {
        if (hasBootstrap()) {
            boolean nearby = privateAddresses || bootstrap.addresses().stream().allMatch(DiscoveryOptions::isLoopback);
            DhtMode.CLIENT.join(peer, nearby);
        }
    }

    /** Opens a replica of the session's room on its successor, which passes on the room's changes and presence until it is closed. */
    public OpenDocument bridgeRoom(HostSession session, Peer successor, Shell shell, String name, String secret) {
        BridgedTopic.connect(session.peer(), successor);
        joinTopics(successor, shell);
        OpenDocument replica = Documents.on(successor).open(name, secret);
        replica.presence();
        return replica;
    }

    public boolean privateAddresses() {
        return privateAddresses;
    }

    /** Configures listening and discovery. */
    public void apply(PeerOptions options) {
        applyAt(0, options);
    }

    /** Configures listening and discovery, on this port unless {@code --listen} was given. */
    public void applyAt(int port, PeerOptions options) {
        boolean here = !mdns && bootstrap.addresses().stream().allMatch(DiscoveryOptions::isLoopback);
        applyAt(new Endpoint((here ? DualStack.LOOPBACK : DualStack.ALL_INTERFACES).ip(), port), options);
    }

    /**
     * Configures listening and discovery for a command that serves a page at this address, so that peers can connect
     * there too.
     */
    public void applyAt(IpAddress served, PeerOptions options) {
        if (served.isLoopback()) {
            apply(options);
        } else {
            applyAt(new Endpoint(served, 0), options);
        }
    }

    private void applyAt(Endpoint otherwise, PeerOptions options) {
        if (listen.isEmpty()) {
            PeerSettings.of(options).listenOnTcp(otherwise);
        }
        listen.forEach(address -> options.listen(address.toString()));
        bootstrap.addresses().forEach(address -> options.bootstrap(address.toString()));
        options.mdns(mdns).dialMdnsPeers(mdns);
    }

    private static boolean isLoopback(Multiaddr address) {
        return address.endpoint().map(endpoint -> endpoint.ip().isLoopback()).orElse(false);
    }
}
