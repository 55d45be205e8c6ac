package dev.starling.cli.host;

import dev.starling.cli.address.AnnouncedAddress;
import dev.starling.cli.address.StreamAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.WebFiles;
import dev.starling.cli.frame.Worlds;
import dev.starling.cli.session.DhtMode;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.PeerStatusLine;
import dev.starling.cli.session.RouterOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;
import dev.starling.peer.Perf;
import dev.starling.peer.Stream;
import dev.starling.topics.Gossip;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling host}. */
@Command(
        header = "Run a libp2p host that other people's peers can talk to.",
        description = {
            "Listens for libp2p connections over TCP, WebSocket and QUIC, answers identify and ping, serves the Kademlia"
                    + " network that 'starling find' asks, and tells of every connection and stream, until Ctrl-C or SIGTERM.",
            "",
            "With --json the first line is {\"event\":\"listening\",\"peerId\",\"addrs\"}; then"
                    + " {\"event\":\"connection\",\"state\":\"open|closed|refused\",\"peerId\",\"address\",\"direction\","
                    + "\"security\",\"muxer\",\"earlyMuxer\"}, with \"code\" and \"reason\" where it is over,"
                    + " {\"event\":\"identified\"} with the fields of 'starling identify' and \"pushed\", and"
                    + " {\"event\":\"stream\",\"state\":\"open|closed\",\"peerId\",\"protocol\",\"direction\"}, with"
                    + " \"code\" where it is over, and {\"event\":\"reached\",\"addrs\"} when it is reached elsewhere than"
                    + " before, as at a relay."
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
    private static final String HERE = "/ip4/127.0.0.1/tcp/0";
    /** Whoever wants to be found by the local network, or by strangers, has to be reached from there. */
    private static final String EVERYWHERE = "/ip4/0.0.0.0/tcp/0";

    @Option(
            names = "--listen",
            paramLabel = "MULTIADDR",
            converter = StreamAddress.class,
            order = 10,
            description = "Where to listen; port 0 takes any; may be repeated. Default: " + HERE + ", with --mdns,"
                    + " --bootstrap or --map-ports " + EVERYWHERE + ".")
    private List<Multiaddr> listen = new ArrayList<>();

    @Option(
            names = "--announce",
            paramLabel = "MULTIADDR",
            converter = AnnouncedAddress.class,
            order = 10,
            description = "Where others reach this host besides, as behind a NAT or a proxy; they are told; may be"
                    + " repeated.")
    private List<Multiaddr> announced = new ArrayList<>();

    @Option(names = "--echo", order = 11, description = "Serve " + ECHO + ": every byte comes back.")
    private boolean echo;

    @Option(
            names = "--perf",
            order = 12,
            description = "Serve " + Perf.PROTOCOL + ": sends as many bytes as it is asked for.")
    private boolean perf;

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            order = 12,
            description =
                    "Be in a topic, and pass on what others publish there; may be repeated. 'starling topic' prints it.")
    private List<String> topics = new ArrayList<>();

    @Option(
            names = "--mdns",
            order = 13,
            description =
                    "Find peers of the local network by multicast DNS, connect to them, and let them find this one.")
    private boolean mdns;

    @Mixin
    private final RouterOptions router = new RouterOptions();

    @Option(
            names = "--bootstrap",
            paramLabel = "MULTIADDR",
            converter = StreamAddress.class,
            order = 14,
            description =
                    "A peer to begin with, or /dnsaddr/NAME for a list of them: dialed at the start, and again while"
                            + " there are few connections; may be repeated.")
    private List<Multiaddr> bootstrap = new ArrayList<>();

    @Option(
            names = "--private",
            order = 14,
            description = "Serve a Kademlia network with addresses that are not public, as a host does that listens on"
                    + " loopback alone.")
    private boolean privateNetwork;

    @Option(
            names = "--dht",
            paramLabel = "MODE",
            order = 14,
            description =
                    "Kademlia: auto (others may ask this host while they reach it), server, client or off. Default:"
                            + " auto.")
    private DhtMode dht = DhtMode.AUTO;

    @Option(
            names = "--certificate",
            paramLabel = "FILE",
            order = 15,
            description = "The certificate (PEM, with its chain) for listening on /tls/ws, which pages of https need.")
    private @Nullable Path certificate;

    @Option(
            names = "--certificate-key",
            paramLabel = "FILE",
            order = 16,
            description = "Its private key (PEM), unless the same file has it.")
    private @Nullable Path certificateKey;

    @Mixin
    private final HostSettings settings = new HostSettings();

    public HostCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        settings.check(this);
        boolean everywhere =
                mdns || !router.mapPorts.isZero() || bootstrap.stream().anyMatch(address -> !isHere(address));
        List<Multiaddr> addresses =
                listen.isEmpty() ? List.of(Multiaddr.parse(everywhere ? EVERYWHERE : HERE)) : listen;
        if (certificateKey != null && certificate == null) {
            throw usage("--certificate-key goes with --certificate, which names the certificate itself");
        }
        if (topics.contains("")) {
            throw usage("--topic is empty; say the topic's NAME");
        }
        if (!announced.isEmpty() && listen.isEmpty()) {
            console.note("--announce without --listen: this host listens at a port of chance, to which "
                    + announced.getFirst() + " will not lead; name the port that is forwarded with --listen");
        }
        WebFiles files = new WebFiles(certificate, certificateKey, settings.trust);
        HostEvents events = new HostEvents(console);
        try (HostSession session = HostSession.serving(shell(), console, settings, files, o -> {
                    addresses.forEach(address -> o.listen(address.toString()));
                    announced.forEach(address -> o.announce(address.toString()));
                    bootstrap.forEach(address -> o.bootstrap(address.toString()));
                    o.mapPorts(router.mapPorts).onPortMapping(console::note);
                    o.mdns(mdns).mdnsDials(mdns).onConnection(events::add);
                    o.protocol(new AddressWatch(events::reached));
                });
                events) {
            Peer peer = session.peer();
            for (Multiaddr address : announced) {
                if (!address.peerId().orElse(peer.peerId()).equals(peer.peerId())) {
                    throw usage("--announce " + address + " names another peer than this one, " + peer.peerId()
                            + "; leave out /p2p/…, or give that peer's --key");
                }
            }
            if (echo) {
                peer.handle(ECHO, HostCommand::echo);
            }
            if (perf) {
                peer.handle(Perf.PROTOCOL, Perf.server());
            }
            dht.join(peer, privateNetwork || addresses.stream().allMatch(HostCommand::isHere));
            topics.forEach(name -> Gossip.on(peer).topic(name));
            PeerStatusLine status = new PeerStatusLine("host", session.world(), peer);
            Worlds.Answering answering = shell().worlds().answer(shell().environment(), settings.state(), status::text);
            try {
                begun(peer, console);
                events.start(session.stop());
                FirstPeers.watch(peer, bootstrap, session.stop(), console);
                session.stop().await();
            } finally {
                answering.close();
            }
            return ExitCode.DONE;
        }
    }

    private static boolean isHere(Multiaddr address) {
        return address.endpoint().map(endpoint -> endpoint.ip().isLoopback()).orElse(false);
    }

    private static void echo(Stream stream) {
        // No block of its own: an idle stream is to hold nothing.
        for (byte[] piece = stream.read(); piece.length > 0; piece = stream.read()) {
            stream.write(piece);
        }
    }

    private static void begun(Peer peer, Console console) {
        List<String> addresses =
                peer.addresses().stream().map(Multiaddr::toString).toList();
        console.result(
                () -> JsonLine.event("listening")
                        .with("peerId", peer.peerId().toString())
                        .with("addrs", addresses),
                () -> console.paint().strong("host " + peer.peerId() + " listens on") + "\n  "
                        + String.join("\n  ", addresses)
                        + "\n" + console.paint().faint("(Ctrl-C ends it)"));
    }
}
