package dev.starling.cli.dht;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.HostSettings;
import dev.starling.dht.DhtOptions.Mode;
import dev.starling.encoding.Cid;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.libp2p.kad.value.IpnsName;
import dev.starling.node.profile.IdentityUse;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code starling name publish}. */
@Command(
        header = "Point this peer's IPNS name to a path.",
        description = {
            "The name is derived from the key of --key, --state or 'starling init'. The record lasts 48 hours.",
            "With --json {\"event\":\"provided\",\"holders\",\"name\"}."
        },
        footer =
                "  starling name publish /ipfs/bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy --key site.key --bootstrap /dnsaddr/bootstrap.libp2p.io")
public final class PublishNameCommand extends CliCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "VALUE",
            description = "The path that the name points to: /ipfs/CID, /ipns/NAME or a bare CID.")
    private @Nullable String value;

    @Mixin
    private final DhtJoinOptions network = new DhtJoinOptions();

    @Mixin
    private final HostSettings settings = new HostSettings().as(IdentityUse.AUTHENTICATED_CLIENT);

    public PublishNameCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        settings.check(this);
    }

    @Override
    public int run(Console console) {
        String path = path();
        if (settings.state() == null && settings.lastingId(shell()).isEmpty()) {
            console.note("this name uses a temporary key, so it cannot be updated after the command ends."
                    + " To reuse a key, give --key FILE ('starling key generate') or --state DIR");
        }
        try (DhtSession session = DhtSession.open(this, console, settings, network, Mode.CLIENT, options -> {})) {
            String name = IpnsName.text(session.host().peer().peerId());
            int holders = session.await(session.dht().publishName(path)).size();
            console.result(
                    () -> new ProvidedEvent(holders, name),
                    () -> console.paint().strong(name) + " points to " + path + "; record stored on " + holders
                            + (holders == 1 ? " node" : " nodes"));
            return ExitCode.DONE;
        }
    }

    private String path() {
        String given = value;
        if (given == null) {
            throw usage("missing argument VALUE: specify a path such as /ipfs/bafkrei…");
        }
        String literal = ContentLink.path(Texts.stripped(given));
        // Every character of a file name below the CID counts, also a final full stop.
        String bare = literal.matches("(?s)(/ip[fn]s/)?\\w[^/]*/.+") ? literal : ContentLink.path(Texts.pasted(given));
        if (bare.startsWith("/")) {
            return bare;
        }
        try {
            return "/ipfs/" + Cid.parse(bare);
        } catch (IllegalArgumentException e) {
            throw usage("VALUE must be a path such as /ipfs/bafkrei…, not \"" + bare + '"');
        }
    }

    record ProvidedEvent(int holders, String name) implements JsonEvent {}
}
