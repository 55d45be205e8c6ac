package dev.starling.cli.tunnel;

import dev.starling.cli.address.NamedPeer;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.cli.session.DrainOptions;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.ProfileSession;
import dev.starling.cli.session.ResumeOptions;
import dev.starling.cli.session.TunnelHostOptions;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.node.profile.RunningCommand.Rank;
import dev.starling.peer.PeerException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code starling forward}. */
@Command(
        header = "Connect a local port, or stdin and stdout, to a peer's exposed service.",
        description = {
            "Uses a service of 'starling expose' or of Kubo's 'ipfs p2p listen /x/NAME'. With --local it runs until"
                    + " Ctrl-C, and reconnects when the peer restarts. Without arguments, it runs the [forward.NAME] tables of"
                    + " the configuration file.",
            "For SSH: ssh -o ProxyCommand='starling forward desktop ssh --stdio' desktop",
            "",
            "With --stdio it exits with 0 when both sides have ended, and with 1 if the connection breaks. With --local"
                    + " and --json it prints {\"event\":\"forwarding\",\"local\",\"peer\",\"name\"}, and then the tunnel"
                    + " events of 'starling expose'."
        },
        footer = {
            "  starling forward desktop web --local 127.0.0.1:8080",
            "  starling forward desktop ssh --stdio",
            "  starling forward desktop dns --local 5300/udp",
            "  starling forward desktop app --local unix:./app.sock"
        })
public final class ForwardCommand extends CliCommand {
    @OptionTraits(OptionTrait.NAMES_CONTACTS)
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PEER",
            description =
                    "The peer that exposes the service: a name from 'starling contacts', a ticket from 'starling id', a peer id or a multiaddr.")
    private @Nullable String peer;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NAME",
            description = "The name of the service, as given to 'starling expose --name' on that peer.")
    private @Nullable String name;

    @Option(
            names = "--local",
            paramLabel = "HOST:PORT",
            order = 1,
            description = "Address at which local programs connect: HOST:PORT, a port on 127.0.0.1, or unix:PATH."
                    + " Port 0 picks a free port. For a UDP service, add /udp to the port.")
    private @Nullable String local;

    @Option(
            names = "--stdio",
            order = 2,
            description = "Open one connection and use stdin and stdout for it, as SSH's ProxyCommand does.")
    private boolean stdio;

    @Option(
            names = "--keep-open",
            order = 3,
            description =
                    "With --stdio, keep the connection open when stdin ends, and exit when the peer stops sending. Use it if the peer runs Kubo, which would otherwise close both directions.")
    private boolean keepOpen;

    @Option(
            names = {"-q", "--quiet"},
            order = 4,
            description = "Do not report connecting, outages or the use of a relay. Failures are still reported.")
    private boolean quiet;

    @Option(names = "--save", order = 5, description = "Store the tunnel for 'starling up', and exit.")
    private boolean save;

    @Mixin
    private final DrainOptions drain = new DrainOptions();

    @Mixin
    private final ResumeOptions resume = new ResumeOptions();

    @Mixin
    private final TunnelHostOptions network = new TunnelHostOptions();

    @Mixin
    private final HostSettings settings = HostSettings.forBulk();

    public ForwardCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        settings.check(this);
        DeclaredTunnels.of(configuration(), "forward").forEach(this::fromTable);
    }

    @Override
    public int run(Console console) {
        settings.check(this);
        List<Route> routes = peer == null ? declared() : List.of(fromArguments(named(peer)));
        if (save) {
            if (peer == null || stdio) {
                throw usage(
                        "--save needs PEER, NAME and --local, as in starling forward desktop web --local 8080 --save");
            }
            TunnelSaving.save(this, console, peer, routes.getFirst());
            return ExitCode.DONE;
        }
        try (ProfileSession session = new ProfileSession(this, console, settings, network, Rank.CLIENT)) {
            routes.forEach(route -> requireLocatable(route.peer(), session));
            ForwardRun run = new ForwardRun(shell(), console, session, routes, resume.timeout(), quiet);
            return stdio ? run.pipe(keepOpen) : run.listen(drain);
        }
    }

    private void requireLocatable(NamedPeer to, ProfileSession session) {
        if (to.needsLookup()
                && !to.hasHints()
                && network.bootstrap().isEmpty()
                && !network.usesMdns()
                && settings.state() == null
                && session.process()
                        .flatMap(process -> process.findUp(/* anyNetwork= */ true))
                        .isEmpty()) {
            throw usage("cannot locate " + to.label() + ": specify its ticket or address, add --bootstrap with the"
                    + " seed that it uses, or run 'starling init'");
        }
    }

    private NamedPeer.Converter converter() {
        NamedPeer.Converter converter = new NamedPeer.Converter();
        converter.environment(shell().environment());
        return converter;
    }

    private NamedPeer named(String text) {
        try {
            return converter().convert(text);
        } catch (TypeConversionException e) {
            throw usage("invalid PEER: " + e.getMessage());
        }
    }

    private Route fromArguments(NamedPeer to) {
        String service = name;
        if (service == null) {
            throw usage("missing argument NAME: specify the name under which " + to.label() + " exposes the service");
        }
        if (stdio == (local != null)) {
            throw usage(
                    stdio
                            ? "--local and --stdio cannot be combined; leave out one"
                            : "missing option: add --local HOST:PORT for a local port, or --stdio for stdin and stdout");
        }
        if (keepOpen && !stdio) {
            throw usage("--keep-open requires --stdio; use --stdio, or leave out --keep-open");
        }
        try {
            return new Route(
                    to,
                    DeclaredTunnels.serviceName(service),
                    Optional.ofNullable(local).map(TunnelAddress::parse));
        } catch (PeerException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    private List<Route> declared() {
        List<DeclaredTunnels.Table> tables = DeclaredTunnels.of(configuration(), "forward");
        if (tables.isEmpty() || stdio || local != null) {
            throw usage("missing arguments PEER and NAME: specify the peer and its service, such as desktop ssh");
        }
        tables.forEach(table -> table.requireWellFormed(this));
        return tables.stream().map(this::fromTable).toList();
    }

    private Route fromTable(DeclaredTunnels.Table table) {
        try {
            return new Route(
                    table.required("peer", converter()::convert),
                    DeclaredTunnels.serviceOf(table),
                    Optional.of(table.address("local")));
        } catch (TypeConversionException e) {
            throw table.invalid("peer", String.valueOf(e.getMessage()));
        }
    }
}
