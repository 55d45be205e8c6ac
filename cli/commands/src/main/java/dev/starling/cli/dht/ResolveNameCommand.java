package dev.starling.cli.dht;

import dev.starling.cli.address.ContactAware;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions.Mode;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.libp2p.kad.value.IpnsName;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsOptions;
import dev.starling.ipfs.IpfsPath;
import dev.starling.node.profile.IdentityUse;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code starling name resolve}. */
@Command(
        header = "Look up the path that an IPNS name or a domain points to.",
        description = "With --json {\"event\":\"value\",\"value\"}. The exit code is 1 if the name is not found.",
        footer =
                "  starling name resolve k51qzi5uqu5dlvj2baxnqndepeb86cbk3ng7n3i46uzyxzyqj2xjonzllnv0v8 --bootstrap /dnsaddr/bootstrap.libp2p.io")
public final class ResolveNameCommand extends CliCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "NAME",
            converter = Name.class,
            description =
                    "The IPNS name (k51… or 12D3Koo…), its owner's name from 'starling contacts' or ticket from 'starling id', or a domain with a DNSLink record.")
    private @Nullable IpfsPath name;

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
        IpfsPath wanted = name;
        if (wanted == null) {
            throw usage("missing argument NAME: specify an IPNS name such as k51… or /ipns/12D3Koo…");
        }
        Optional<PeerId> key = wanted.ipnsName();
        if (key.isEmpty()) {
            IpnsValuePrinter.print(resolveDomain(wanted, console).toString(), console);
            return ExitCode.DONE;
        }
        try (DhtSession session = DhtSession.open(this, console, settings, network, Mode.CLIENT, options -> {})) {
            IpnsValuePrinter.value(session, key.get(), console);
            return ExitCode.DONE;
        }
    }

    /** Follows a DNSLink to a CID. The DHT is needed only if the record points to an IPNS name. */
    private IpfsPath resolveDomain(IpfsPath domain, Console console) {
        settings.check(this);
        boolean hasDht = !network.bootstrap().isEmpty() || settings.state() != null;
        if (hasDht) {
            network.check(this, settings);
        }
        try (HostSession session = HostSession.open(shell(), console, settings, network::apply)) {
            IpfsOptions defaults = IpfsOptions.defaults();
            IpfsOptions options = hasDht
                    ? defaults.dht(Dht.on(session.peer(), network.network().mode(Mode.CLIENT)))
                    : defaults.withoutDht();
            Ipfs ipfs = Ipfs.on(
                    session.peer(),
                    settings.explicitTimeout().map(options::timeout).orElse(options));
            return session.await("search", () -> ipfs.resolveName(domain));
        } catch (PeerException e) {
            if (!hasDht && e.code() == PeerException.Code.UNSUPPORTED) {
                throw new CommandFailed(
                        domain + " points to an IPNS name; give --bootstrap with a DHT node to resolve it");
            }
            throw e;
        }
    }

    /** Parses an IPNS name in either of its text forms, or a domain name. */
    static final class Name extends ContactAware implements ITypeConverter<IpfsPath> {
        Name() {}

        @Override
        public IpfsPath convert(String text) {
            String bare = Texts.pasted(text);
            try {
                Optional<Ticket> owner = ticket(bare);
                if (owner.isPresent()) {
                    return IpfsPath.of(owner.get().peerId());
                }
                String path = ContentLink.path(bare);
                return ContentLink.isDomain(path)
                        ? IpfsPath.parse(path.startsWith("/") ? path : "/ipns/" + path)
                        : IpfsPath.of(IpnsName.parse(path));
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException("\"" + bare
                        + "\" is not a valid IPNS name (such as k51… or /ipns/12D3Koo…): " + e.getMessage());
            }
        }
    }
}
