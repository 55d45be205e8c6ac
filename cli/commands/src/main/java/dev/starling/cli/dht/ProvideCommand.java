package dev.starling.cli.dht;

import dev.starling.cli.address.AnnouncedAddressConverter;
import dev.starling.cli.address.StreamAddressConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.DrainOptions;
import dev.starling.cli.session.HostSettings;
import dev.starling.dht.DhtOptions.Mode;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.node.profile.IdentityUse;
import dev.starling.peer.PeerOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code starling provide}. */
@Command(
        header = "Announce in the DHT that this peer provides a CID.",
        description = {
            "Stores a provider record on the DHT nodes closest to the CID, and republishes it every 22 hours until Ctrl-C."
                    + " Records expire after 48 hours. The content itself is not served; 'starling ipfs add' does both.",
            "",
            "With --json {\"event\":\"provided\",\"holders\"}: the number of nodes that store the record."
        },
        footer = {
            "  starling provide bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy --bootstrap /dnsaddr/bootstrap.libp2p.io",
            "  starling provide bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy --once --key host.key --private --bootstrap /ip4/127.0.0.1/tcp/4001"
        })
public final class ProvideCommand extends CliCommand {
    /** The time allowed for a relay reservation or a reachability check. */
    private static final Duration REACHED_WITHIN = Duration.ofSeconds(20);

    @Parameters(
            arity = "0..1",
            paramLabel = "CID",
            converter = ContentId.class,
            description = "The content id (CID) to announce.")
    private @Nullable Cid cid;

    @Option(
            names = "--once",
            order = 12,
            description =
                    "Announce the CID once and exit. Another process must then serve the content: either a 'starling host' on this machine with the same --key, or a program at the --announce addresses.")
    private boolean once;

    @Option(
            names = "--listen",
            paramLabel = "MULTIADDR",
            converter = StreamAddressConverter.class,
            order = 13,
            description = "Address to listen on; may be repeated. Default: a free port on every interface.")
    private List<Multiaddr> listen = new ArrayList<>();

    @Option(
            names = "--announce",
            paramLabel = "MULTIADDR",
            converter = AnnouncedAddressConverter.class,
            order = 14,
            description =
                    "Additional address at which peers are told to fetch the content, such as the address of your own program that uses the same --key. With --once, only these addresses are advertised. May be repeated.")
    private List<Multiaddr> announce = new ArrayList<>();

    @Mixin
    private final DhtJoinOptions network = new DhtJoinOptions();

    @Mixin
    private final HostSettings settings = new HostSettings().as(IdentityUse.SERVER);

    public ProvideCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        settings.check(this);
    }

    @Override
    public int run(Console console) {
        Cid content = cid;
        if (content == null) {
            throw usage("missing argument CID: specify a content id such as bafkrei…");
        }
        if (once && announce.isEmpty()) {
            announce = settings.lastingId(shell())
                    .map(peer -> RunningHosts.addresses(shell(), peer))
                    .orElse(List.of());
            if (announce.isEmpty()) {
                throw new CommandFailed(
                        "with --once the record would point to a peer that has exited, so no peer could fetch"
                                + " the content: omit --once, give the --key of"
                                + " a 'starling host' that runs on this machine, or give --announce MULTIADDR"
                                + " with the address that serves the content");
            }
        }
        Mode mode = once ? Mode.CLIENT : Mode.AUTO;
        try (DhtSession session = DhtSession.open(this, console, settings, network, mode, this::apply)) {
            if (!session.host()
                    .await(
                            "reach",
                            () -> session.dht()
                                    .awaitAdvertisableAddress(
                                            settings.explicitTimeout().orElse(REACHED_WITHIN)))) {
                throw new CommandFailed("this peer is not publicly reachable, and no bootstrap peer relays for it;"
                        + " use --listen with a port that the router forwards");
            }
            int holders =
                    session.await(session.dht().startProviding(content.hash())).size();
            console.result(
                    () -> new ProvidedEvent(holders),
                    () -> "provider record stored on " + holders + (holders == 1 ? " node: " : " nodes: ")
                            + session.host().peer().peerId() + " has " + content
                            + (once ? "" : "\n" + console.paint().faint("(press Ctrl-C to stop)")));
            if (!once) {
                session.host().serve(new DrainOptions());
            }
            return ExitCode.DONE;
        }
    }

    private void apply(PeerOptions options) {
        announce.forEach(address -> options.announce(address.toString()));
        if (!listen.isEmpty()) {
            listen.forEach(address -> options.listen(address.toString()));
        } else if (!once) {
            PeerSettings.of(options).listenOnTcp(network.listening());
        }
    }

    /** Parses a bare CID or a link to one. */
    static final class ContentId implements ITypeConverter<Cid> {
        ContentId() {}

        @Override
        public Cid convert(String text) {
            String bare = Texts.pasted(text);
            try {
                return ContentLink.cid(ContentLink.path(bare));
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(
                        "\"" + bare + "\" is not a valid CID (such as bafkrei…): " + e.getMessage());
            }
        }
    }

    record ProvidedEvent(int holders) implements JsonEvent {}
}
