package dev.starling.cli.host;

import dev.starling.cli.address.AnnouncedAddressConverter;
import dev.starling.cli.address.StreamAddressConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.BootstrapOption;
import dev.starling.cli.session.DhtMode;
import dev.starling.cli.session.DrainOptions;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.ProfileShare;
import dev.starling.cli.session.RouterOptions;
import dev.starling.cli.session.WebRtcSettings;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.Perf;
import dev.starling.internal.host.listen.DualStack;
import dev.starling.internal.host.spi.LogRedirection;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.node.profile.IdentityUse;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Stream;
import dev.starling.topics.Gossip;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling host}. */
@Command(
        header = "Run a libp2p host that other peers can connect to.",
        description = {
            "Listens for libp2p connections over TCP, WebSocket and QUIC, answers identify and ping, serves the Kademlia"
                    + " network that 'starling find' queries, and prints every connection and stream, until Ctrl-C or SIGTERM.",
            "",
            "With --json the first line is {\"event\":\"listening\",\"peerId\",\"addrs\"}; then"
                    + " {\"event\":\"connection\",\"state\":\"open|closed|refused\",\"peerId\",\"address\",\"direction\","
                    + "\"security\",\"muxer\",\"earlyMuxer\"}, with \"code\" and \"reason\" when it has ended,"
                    + " {\"event\":\"identified\"} with the fields of 'starling identify' and \"pushed\", and"
                    + " {\"event\":\"stream\",\"state\":\"open|closed\",\"peerId\",\"protocol\",\"direction\"}, with"
                    + " \"code\" when it has ended, and {\"event\":\"reached\",\"addrs\"} when the host's addresses change, for example"
                    + " after a relay reservation."
        },
        footer = {
            "  starling host --listen /ip4/127.0.0.1/tcp/4001 --echo",
            "  starling host --listen /ip4/0.0.0.0/tcp/4001 --listen /ip4/0.0.0.0/tcp/4002/ws --json",
            "  starling host --listen /ip4/0.0.0.0/tcp/4001 --listen /ip4/0.0.0.0/udp/4001/quic-v1",
            "  starling host --listen /ip6/::/tcp/4001 --state ~/.starling --perf",
            "  starling host --listen /ip4/0.0.0.0/tcp/4001 --mdns",
            "  starling host --listen /ip4/0.0.0.0/tcp/4001 --map-ports",
            "  starling host --listen /ip4/0.0.0.0/tcp/443/tls/ws --certificate site.pem",
            "  starling host --bootstrap /dnsaddr/bootstrap.libp2p.io --bootstrap /dns4/peer.example/tcp/4001"
        })
public final class HostCommand extends CliCommand {
    private static final String ECHO = "/echo/1.0.0";
    private static final String LOOPBACK = "/ip4/127.0.0.1/tcp/0";
    /** The default for a host that must be reachable from the local network or the internet. */
    private static final String ALL_INTERFACES = "/ip4/0.0.0.0/tcp/0";

    @Option(
            names = "--listen",
            paramLabel = "MULTIADDR",
            converter = StreamAddressConverter.class,
            order = 10,
            description = "Address to listen on; port 0 picks a free port; may be repeated. Default: " + LOOPBACK
                    + ". With --mdns, --map-ports or a --bootstrap peer on another machine, the default is "
                    + ALL_INTERFACES + ". Both defaults also include QUIC and IPv6.")
    private List<Multiaddr> listen = new ArrayList<>();

    @Option(
            names = "--announce",
            paramLabel = "MULTIADDR",
            converter = AnnouncedAddressConverter.class,
            order = 10,
            description =
                    "Additional address to advertise to peers, such as the public address of a NAT or proxy; may be repeated.")
    private List<Multiaddr> announced = new ArrayList<>();

    @Option(
            names = "--echo",
            order = 11,
            description = "Serve " + ECHO + ", which sends back every byte that it receives.")
    private boolean echo;

    @Option(
            names = "--perf",
            order = 12,
            description = "Serve " + Perf.PROTOCOL + ", the protocol that 'starling perf' uses to measure throughput.")
    private boolean perf;

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            order = 12,
            description = "Join this GossipSub topic and forward its messages without printing them; may be repeated.")
    private List<String> topics = new ArrayList<>();

    @Option(
            names = "--mdns",
            order = 13,
            description =
                    "Discover and connect to peers on the local network by multicast DNS, and let them discover this host.")
    private boolean mdns;

    @Mixin
    private final DrainOptions drain = new DrainOptions();

    @Mixin
    private final RouterOptions router = new RouterOptions();

    @Mixin
    private final WebRtcSettings webRtc = new WebRtcSettings();

    @Mixin
    private final BootstrapOption bootstrap = new BootstrapOption(
            14,
            "Address of a peer through which to join the network, or /dnsaddr/NAME to read such addresses from DNS. It is dialed at startup and whenever"
                    + " there are few connections; may be repeated.");

    @Option(
            names = "--private",
            order = 14,
            description = "Accept DHT nodes at private addresses, such as 10.0.0.7, as in a network"
                    + " of your own. This is the default if the host listens only on loopback.")
    private boolean privateNetwork;

    @Option(
            names = "--dht",
            paramLabel = "MODE",
            order = 14,
            description =
                    "Role in the Kademlia DHT: server (also answers queries), client (only sends them), off, or auto (server while the host is publicly reachable, otherwise client). Default: auto.")
    private DhtMode dht = DhtMode.AUTO;

    @Option(
            names = "--certificate",
            paramLabel = "FILE",
            order = 15,
            description = "TLS certificate chain (PEM) for listening on /tls/ws, which HTTPS pages require.")
    private @Nullable Path certificate;

    @Option(
            names = "--certificate-key",
            paramLabel = "FILE",
            order = 16,
            description = "Private key (PEM) for --certificate. Default: the key in the certificate's file.")
    private @Nullable Path certificateKey;

    @Mixin
    private final HostSettings settings = new HostSettings().as(IdentityUse.SERVER);

    public HostCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        settings.check(this);
        if (topics.contains("")) {
            throw usage("--topic is empty; specify the topic's name");
        }
    }

    @Override
    public int run(Console console) {
        checkValues();
        boolean everywhere = mdns
                || !router.mapPorts.isZero()
                || bootstrap.addresses().stream().anyMatch(address -> !isLoopback(address));
        boolean onlyLoopback = listen.isEmpty() ? !everywhere : listen.stream().allMatch(HostCommand::isLoopback);
        checkOptions(console);
        HostSession.Builder server =
                new HostSession.Builder(shell(), console, settings).server().certificate(certificate, certificateKey);
        HostEventPrinter events = new HostEventPrinter(console);
        Consumer<PeerOptions> browsers = webRtc.resolve(this, privateNetwork);
        try (HostSession session = server.open(o -> {
                    listen.forEach(address -> o.listen(address.toString()));
                    if (listen.isEmpty()) {
                        PeerSettings.of(o)
                                .listenOnTcpAndQuic(
                                        everywhere ? DualStack.ALL_INTERFACES : DualStack.LOOPBACK, console::note);
                    }
                    announced.forEach(address -> o.announce(address.toString()));
                    bootstrap.addresses().forEach(address -> o.bootstrap(address.toString()));
                    o.mapPorts(router.mapPorts).onPortMapping(console::note);
                    o.mdns(mdns).dialMdnsPeers(mdns).onConnection(events::add);
                    o.protocol(new AddressWatch(events::reached));
                    // The log reports a wrong peer id too.
                    o.onWrongBootstrap(warning -> {}).protocol(new LogRedirection((level, line) -> console.note(line)));
                    browsers.accept(o);
                });
                events) {
            Peer peer = session.peer();
            checkAnnounced(peer);
            if (echo) {
                peer.handle(ECHO, HostCommand::echo);
            }
            if (perf) {
                peer.handle(Perf.PROTOCOL, Perf.server());
            }
            Optional<ProfileShare> secondary = session.share().filter(share -> !share.isHost());
            secondary.ifPresentOrElse(
                    share -> console.note(share.describeHost() + " has the same identity, so this host uses neither"
                            + " relays nor the DHT; for an identity of its own, add --state DIR"),
                    () -> dht.join(peer, privateNetwork || onlyLoopback));
            topics.forEach(name -> Gossip.on(peer).topic(name));
            session.showStatus("host");
            printListening(peer, console);
            events.start(session.stop());
            session.serve(drain);
            return ExitCode.DONE;
        }
    }

    private void checkOptions(Console console) {
        if (certificateKey != null && certificate == null) {
            throw usage("--certificate-key requires --certificate; add --certificate FILE with the certificate"
                    + " chain that belongs to the key");
        }
        if (!announced.isEmpty() && listen.isEmpty()) {
            console.note("--announce without --listen: this host listens on a random port, to which "
                    + announced.getFirst() + " will not lead; name the port that is forwarded with --listen");
        }
    }

    private void checkAnnounced(Peer peer) {
        for (Multiaddr address : announced) {
            if (!address.peerId().orElse(peer.peerId()).equals(peer.peerId())) {
                throw usage("--announce " + address + " names another peer than this one, " + peer.peerId()
                        + "; leave out /p2p/…, or give that peer's --key");
            }
        }
    }

    private static boolean isLoopback(Multiaddr address) {
        return address.endpoint().map(endpoint -> endpoint.ip().isLoopback()).orElse(false);
    }

    private static void echo(Stream stream) {
        // No buffer is allocated here, so that an idle stream holds no memory.
        for (byte[] piece = stream.read(); piece.length > 0; piece = stream.read()) {
            stream.write(piece);
        }
    }

    private static void printListening(Peer peer, Console console) {
        List<String> addresses =
                peer.addresses().stream().map(Multiaddr::toString).toList();
        console.result(
                () -> new ListeningEvent(peer.peerId().toString(), addresses),
                () -> console.paint().strong("host " + peer.peerId() + " listens on") + "\n  "
                        + String.join("\n  ", addresses)
                        + "\n" + console.paint().faint("(press Ctrl-C to stop)"));
    }

    record ListeningEvent(String peerId, List<String> addrs) implements JsonEvent {}
}
