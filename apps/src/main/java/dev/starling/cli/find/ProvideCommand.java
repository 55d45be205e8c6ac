package dev.starling.cli.find;

import dev.starling.cli.address.AnnouncedAddress;
import dev.starling.cli.address.StreamAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.HostSettings;
import dev.starling.dht.DhtOptions.Mode;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.PeerOptions;
import dev.starling.text.Texts;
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
        header = "Tell a network that this peer has some content.",
        description = {
            "Leaves with the members closest to the content's id where this peer is, stays to be found, and leaves it anew"
                    + " every 22 hours, until Ctrl-C. Others forget it after 48 hours. The content itself is not served.",
            "",
            "With --json {\"event\":\"provided\",\"holders\"}: how many members keep it in mind."
        },
        footer = {
            "  starling provide bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy --bootstrap /dnsaddr/bootstrap.libp2p.io",
            "  starling provide bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy --once --key host.key --private --bootstrap /ip4/127.0.0.1/tcp/4001"
        })
public final class ProvideCommand extends CliCommand {
    /** A relay's place or a stranger's visit takes a moment. */
    private static final Duration REACHED_WITHIN = Duration.ofSeconds(20);

    @Parameters(arity = "0..1", paramLabel = "CID", converter = ContentId.class, description = "The content's id.")
    private @Nullable Cid cid;

    @Option(
            names = "--once",
            order = 12,
            description =
                    "Leave as soon as others keep it in mind. They are sent to the 'starling host' that runs on this"
                            + " machine with the same --key, or to --announce.")
    private boolean once;

    @Option(
            names = "--listen",
            paramLabel = "MULTIADDR",
            converter = StreamAddress.class,
            order = 13,
            description = "Where others reach this peer; may be repeated. Default: any port of every interface.")
    private List<Multiaddr> listen = new ArrayList<>();

    @Option(
            names = "--announce",
            paramLabel = "MULTIADDR",
            converter = AnnouncedAddress.class,
            order = 14,
            description =
                    "Where this peer is reached besides, such as by a program of yours with the same --key; with --once others"
                            + " are told of nothing else. May be repeated.")
    private List<Multiaddr> announce = new ArrayList<>();

    @Mixin
    private final NetworkOptions network = new NetworkOptions();

    @Mixin
    private final HostSettings settings = new HostSettings();

    public ProvideCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        Cid content = cid;
        if (content == null) {
            throw usage("what to provide? Say the content's CID, such as bafkrei…");
        }
        if (once && announce.isEmpty()) {
            announce = settings.ofKey(shell().worlds())
                    .map(peer -> RunningHosts.addresses(shell(), peer))
                    .orElse(List.of());
            if (announce.isEmpty()) {
                throw new CommandFailed(
                        "with --once nobody would be there for those who come: leave it out, or say --key with"
                                + " that of a 'starling host' that runs here, or --announce MULTIADDR with where the content is served");
            }
        }
        Mode mode = once ? Mode.CLIENT : Mode.AUTO;
        try (NetworkSession session = NetworkSession.open(this, console, settings, network, mode, this::apply)) {
            if (!session.host().await("reach", () -> session.dht().awaitReached(REACHED_WITHIN))) {
                throw new CommandFailed("nobody could come for it: strangers do not reach this peer, and none of the"
                        + " peers to begin with relays for it; say --listen with a port that the router lets in");
            }
            int holders = session.await(session.dht().provide(content.hash())).size();
            console.result(
                    () -> JsonLine.event("provided").with("holders", holders),
                    () -> holders + (holders == 1 ? " member keeps" : " members keep") + " in mind that "
                            + session.host().peer().peerId() + " has " + content
                            + (once ? "" : "\n" + console.paint().faint("(Ctrl-C ends it)")));
            if (!once) {
                session.host().stop().await();
            }
            return ExitCode.DONE;
        }
    }

    private void apply(PeerOptions options) {
        announce.forEach(address -> options.announce(address.toString()));
        if (!listen.isEmpty()) {
            listen.forEach(address -> options.listen(address.toString()));
        } else if (!once) {
            options.listen(network.listening());
        }
    }

    /** A CID, alone or as a link. */
    static final class ContentId implements ITypeConverter<Cid> {
        ContentId() {}

        @Override
        public Cid convert(String text) {
            String bare = Texts.pasted(text);
            try {
                return ContentLink.cid(ContentLink.path(bare));
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException("\"" + bare + "\" is no CID such as bafkrei…: " + e.getMessage());
            }
        }
    }
}
