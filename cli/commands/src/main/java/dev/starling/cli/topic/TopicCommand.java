package dev.starling.cli.topic;

import dev.starling.cli.address.JoinAddresses;
import dev.starling.cli.address.StreamAddressConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Output;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.session.BootstrapOption;
import dev.starling.cli.session.DrainOptions;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.listen.DualStack;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.node.host.BridgedTopic;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import dev.starling.topics.TopicMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling topic}. */
@Command(
        header = "Join a topic: print its messages, publish the lines of stdin.",
        description = {
            "Uses GossipSub, like other libp2p programs. Runs until Ctrl-C or, if it has published lines, until stdin ends"
                    + " and a peer has received them. Exits with 1 if a line or a message was lost.",
            "",
            "With --json {\"event\":\"joined\",\"topic\",\"peers\"}, again when the first peers come, and for each message"
                    + " {\"event\":\"message\",\"topic\",\"from\",\"text\",\"base64\",\"messageId\"}: from is null for an"
                    + " unsigned one, and text is there only where it is UTF-8."
        },
        footer = {
            "  starling topic news --listen /ip4/127.0.0.1/tcp/4001",
            "  echo hello | starling topic news --bootstrap /ip4/127.0.0.1/tcp/4001"
        })
public final class TopicCommand extends CliCommand {
    private static final int NAME_BYTES_MAX = 1024;
    /** Other implementations send larger messages than our applications accept by default. */
    private static final int MESSAGE_BYTES_MAX = 512 << 10;

    private static final Duration FOR_EVER = Duration.ofDays(3650);
    /** Peers that are present normally respond within this time. */
    private static final Duration INITIAL_PEER_WAIT = Duration.ofSeconds(3);

    @Parameters(
            arity = "0..1",
            paramLabel = "NAME",
            description = "The topic's name; peers that give the same name receive each other's messages. Required.")
    private @Nullable String name;

    @Mixin
    private final BootstrapOption bootstrap = new BootstrapOption(
            10,
            "Address of a peer through which to find the topic's members: any member, or a server that runs 'starling seed --relay' or 'starling host'; may be repeated.");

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

    @Mixin
    private final HostSettings settings = new HostSettings();

    private final AtomicBoolean metOthers = new AtomicBoolean();

    public TopicCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        settings.check(this);
    }

    @Override
    public int run(Console console) {
        checkValues();
        String topicName = name();
        try (HostSession session = HostSession.open(shell(), console, settings, this::apply)) {
            session.drainOnSigterm(new DrainOptions());
            Topic first = join(session.peer(), topicName);
            BridgedTopic topic = new BridgedTopic(session.peer(), first);
            Pending<Boolean> begun = session.world().pending();
            Subscription messages = first.subscribe(message -> {
                begun.await(FOR_EVER);
                if (!topic.isEcho(message)) {
                    print(session, () -> print(message, console));
                }
            });
            // The log names the limit, and the exit code follows from the count.
            messages.onFailure(_ -> {});
            session.continueAfterTakeover(successor -> {
                BridgedTopic.connect(session.peer(), successor);
                Topic second = join(successor, topicName);
                topic.extendTo(successor, second);
                reportFirstPeers(session, second, console);
            });
            bootstrap.addresses().forEach(address -> warnIfUnreachable(session, address, console));
            SuspensionWatch watch = new SuspensionWatch(session.world(), System::currentTimeMillis, console::note);
            LinePublisher feed = new LinePublisher(session, topic, settings.timeout(), console::note);
            try (watch) {
                begin(session, first, console);
                begun.complete(true);
                feed.run(shell().in());
                if (feed.isSilent()) {
                    session.stop().await();
                }
                feed.finish();
                requireAllPrinted(messages);
                return ExitCode.DONE;
            } catch (StopSignal.Stopped stopped) {
                feed.finishStopped();
                requireAllPrinted(messages);
                throw stopped;
            }
        }
    }

    private static void requireAllPrinted(Subscription messages) {
        if (messages.dropped() > 0) {
            throw new CommandFailed(
                    messages.dropped()
                            + " received messages were lost, because they were too large or the output was not read fast enough");
        }
    }

    private Topic join(Peer peer, String topicName) {
        Gossip gossip = Gossip.on(peer);
        gossip.dialPrivateAddresses(privateAddresses);
        if (!bootstrap.addresses().isEmpty()) {
            gossip.discovery(network(peer).topicDiscovery());
        }
        return gossip.topic(topicName, options -> options.messageBytesMax(MESSAGE_BYTES_MAX));
    }

    /** Joins the bootstrap peers' DHT, if they have one, to discover the topic's other peers. */
    private Dht network(Peer peer) {
        boolean nearby = privateAddresses || bootstrap.addresses().stream().allMatch(TopicCommand::isLoopback);
        // A short-lived peer should not be a DHT server.
        return Dht.on(peer, (nearby ? DhtOptions.anyLocalDht() : DhtOptions.publicIpfs()).mode(DhtOptions.Mode.CLIENT));
    }

    private String name() {
        String given = name;
        if (given == null) {
            throw usage("missing argument NAME: specify the topic's name");
        }
        if (given.isEmpty() || Bytes.utf8(given).length() > NAME_BYTES_MAX) {
            throw usage("a topic's NAME must have 1 to " + NAME_BYTES_MAX + " bytes, not "
                    + Bytes.utf8(given).length());
        }
        return given;
    }

    private void apply(PeerOptions options) {
        boolean here = !mdns && bootstrap.addresses().stream().allMatch(TopicCommand::isLoopback);
        if (listen.isEmpty()) {
            PeerSettings.of(options).listenOnTcp(here ? DualStack.LOOPBACK : DualStack.ALL_INTERFACES);
        }
        listen.forEach(address -> options.listen(address.toString()));
        bootstrap.addresses().forEach(address -> options.bootstrap(address.toString()));
        options.mdns(mdns).dialMdnsPeers(mdns);
    }

    /** Reports an unreachable bootstrap peer, which the host itself would only retry silently. */
    private void warnIfUnreachable(HostSession session, Multiaddr address, Console console) {
        if (!address.has(MultiaddrProtocol.DNSADDR)) {
            session.world().spawn("bootstrap", () -> {
                try {
                    session.peer().connect(List.of(address), settings.timeout());
                } catch (PeerException e) {
                    if (e.code() != PeerException.Code.CLOSED) {
                        console.note(String.valueOf(e.getMessage()));
                    }
                }
            });
        }
    }

    private static boolean isLoopback(Multiaddr address) {
        return address.endpoint().map(endpoint -> endpoint.ip().isLoopback()).orElse(false);
    }

    private void begin(HostSession session, Topic topic, Console console) {
        boolean expected = !bootstrap.addresses().isEmpty();
        boolean there = session.await("peers", () -> topic.awaitPeers(1, expected ? INITIAL_PEER_WAIT : Duration.ZERO));
        if (!expected) {
            console.note("others can join with  starling topic " + TerminalText.word(topic.name()) + " "
                    + JoinAddresses.of(session.peer()).options());
        }
        joined(topic, console);
        if (there) {
            metOthers.set(true);
        } else {
            reportFirstPeers(session, topic, console);
        }
    }

    private void reportFirstPeers(HostSession session, Topic topic, Console console) {
        session.world().spawn("first peers", () -> {
            if (topic.awaitPeers(1, FOR_EVER) && !metOthers.getAndSet(true)) {
                print(session, () -> joined(topic, console));
            }
        });
    }

    private static void joined(Topic topic, Console console) {
        int peers = topic.peers().size();
        if (console.json()) {
            console.out().lineNow(new JoinedEvent(topic.name(), peers));
        } else {
            console.note(
                    switch (peers) {
                        case 0 -> "nobody else is there yet; press Ctrl-C to stop";
                        case 1 -> "1 peer is there";
                        default -> peers + " peers are there";
                    });
        }
    }

    private static void print(TopicMessage message, Console console) {
        console.result(
                () -> TopicMessageFormatter.json(message), () -> TopicMessageFormatter.line(message, console.paint()));
    }

    /** Prints from a background thread, and stops the command if the output is closed. */
    private static void print(HostSession session, Runnable printing) {
        try {
            printing.run();
        } catch (Output.Closed | CommandFailed e) {
            session.stop().because(e);
        }
    }

    /** Formats a timeout for messages. */
    static String within(Duration time) {
        return "within " + Durations.text(time);
    }

    record JoinedEvent(String topic, int peers) implements JsonEvent {}
}
