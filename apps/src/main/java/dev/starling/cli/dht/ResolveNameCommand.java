package dev.starling.cli.dht;

import dev.starling.cli.address.ContactAware;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.HostSettings;
import dev.starling.dht.DhtOptions.Mode;
import dev.starling.encoding.PeerId;
import dev.starling.kad.value.IpnsName;
import dev.starling.node.profile.IdentityUse;
import dev.starling.reach.Ticket;
import dev.starling.text.Texts;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code starling name resolve}. */
@Command(
        header = "Look up the path that an IPNS name points to.",
        description = "With --json {\"event\":\"value\",\"value\"}. The exit code is 1 if the name is not found.",
        footer =
                "  starling name resolve k51qzi5uqu5dlvj2baxnqndepeb86cbk3ng7n3i46uzyxzyqj2xjonzllnv0v8 --bootstrap /dnsaddr/bootstrap.libp2p.io")
public final class ResolveNameCommand extends CliCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "NAME",
            converter = Name.class,
            description =
                    "The IPNS name (k51… or 12D3Koo…, with or without /ipns/), or its owner's name from 'starling contacts' or ticket from 'starling id'.")
    private @Nullable PeerId name;

    @Mixin
    private final DhtJoinOptions network = new DhtJoinOptions();

    @Mixin
    private final HostSettings settings = new HostSettings().as(IdentityUse.CLIENT);

    public ResolveNameCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        settings.check(this);
    }

    @Override
    public int run(Console console) {
        PeerId wanted = name;
        if (wanted == null) {
            throw usage("missing argument NAME: specify an IPNS name such as k51… or /ipns/12D3Koo…");
        }
        try (DhtSession session = DhtSession.open(this, console, settings, network, Mode.CLIENT, options -> {})) {
            IpnsValuePrinter.value(session, wanted, console);
            return ExitCode.DONE;
        }
    }

    /** Parses an IPNS name in either of its text forms. */
    static final class Name extends ContactAware implements ITypeConverter<PeerId> {
        Name() {}

        @Override
        public PeerId convert(String text) {
            String bare = Texts.pasted(text);
            try {
                return ticket(bare).map(Ticket::peerId).orElseGet(() -> IpnsName.parse(ContentLink.path(bare)));
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException("\"" + bare
                        + "\" is not a valid IPNS name (such as k51… or /ipns/12D3Koo…): " + e.getMessage());
            }
        }
    }
}
