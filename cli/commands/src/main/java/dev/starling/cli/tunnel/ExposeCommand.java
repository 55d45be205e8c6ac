package dev.starling.cli.tunnel;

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
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.RunningCommand.Rank;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling expose}. */
@Command(
        header = "Let other peers connect to a port or Unix socket on this machine.",
        description = {
            "Offers TARGET under a name, which the allowed peers use with 'starling forward', also from behind NATs. The"
                    + " target sees them as local clients. Without TARGET, it runs the [expose.NAME] tables of the"
                    + " configuration file.",
            "",
            "Runs until Ctrl-C or SIGTERM. With --json the first line is {\"event\":\"listening\",\"peerId\",\"addrs\","
                    + "\"ticket\",\"services\"}; then {\"event\":\"tunnel\",\"state\":\"opened|closed|failed|refused\","
                    + "\"name\",\"peerId\",\"sentBytes\",\"receivedBytes\",\"reason\"}, and {\"event\":\"reached\","
                    + "\"addrs\"} once other networks can reach this peer."
        },
        footer = {
            "  starling expose 127.0.0.1:22 --name ssh --allow laptop",
            "  starling expose --name ssh --allow nas --add",
            "  starling expose 8080 --name web --public",
            "  starling expose 53/udp --name dns --allow laptop",
            "  starling expose unix:/run/app.sock --name app --allow ann --allow bob"
        })
public final class ExposeCommand extends CliCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "TARGET",
            description =
                    "The server to offer: HOST:PORT, a port on 127.0.0.1 or ::1, or unix:PATH. For UDP, add /udp to the port.")
    private @Nullable String target;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            order = 1,
            description =
                    "Name of the service, such as ssh, which peers pass to 'starling forward'. Its libp2p protocol id is /x/NAME.")
    private @Nullable String name;

    @OptionTraits({OptionTrait.GRANTS_ACCESS, OptionTrait.NAMES_CONTACTS})
    @Option(
            names = "--allow",
            paramLabel = "PEER",
            order = 2,
            arity = "1..*",
            split = ",",
            description =
                    "Peer that may connect: a name from 'starling contacts', a ticket from 'starling id', a peer id, or fleet:all; may be repeated.")
    private List<String> allowed = new ArrayList<>();

    @Option(
            names = "--public",
            order = 3,
            description = "Let every peer on the internet connect; cannot be combined with --allow.")
    private boolean everyone;

    @Option(names = "--save", order = 5, description = "Store the tunnel for 'starling up', and exit.")
    private boolean save;

    @OptionTraits({})
    @Option(
            names = "--add",
            order = 6,
            description =
                    "Add the peers of --allow to the stored tunnel NAME, which keeps its target and its other peers, and exit.")
    private boolean add;

    @Mixin
    private final DrainOptions drain = new DrainOptions();

    @Mixin
    private final ResumeOptions resume = new ResumeOptions();

    @Mixin
    private final TunnelHostOptions network = new TunnelHostOptions();

    @Mixin
    private final HostSettings settings = HostSettings.forBulk();

    public ExposeCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        settings.check(this);
        DeclaredTunnels.exposes(configuration());
    }

    @Override
    public int run(Console console) {
        settings.check(this);
        if (add) {
            TunnelSaving.save(this, console, extended());
            return ExitCode.DONE;
        }
        List<TunnelDeclaration> tunnels = declarations(console);
        if (save) {
            TunnelSaving.save(this, console, tunnels.getFirst());
            return ExitCode.DONE;
        }
        try (ProfileSession session = new ProfileSession(this, console, settings, network, Rank.LASTING);
                ExposeRun run = new ExposeRun(console, network, session)) {
            Map<TunnelDeclaration, Subscription> started = run.start(tunnels, resume.timeout());
            if (session.process().isEmpty() && !settings.hasKey() && settings.state() == null) {
                console.note("this peer id is new in each run; to keep one, run 'starling init' once");
            }
            configurationFile()
                    .filter(file -> target == null && Files.isRegularFile(file))
                    .map(file -> new TableWatch(file, session, started, tunnel -> run.offer(tunnel, resume.timeout())))
                    .ifPresentOrElse(
                            tables -> DrainOptions.whilePolling(
                                    TableWatch.POLL_INTERVAL, tables::poll, () -> session.serve(drain)),
                            () -> session.serve(drain));
            return ExitCode.DONE;
        }
    }

    private TunnelDeclaration extended() {
        if (name == null || allowed.isEmpty() || target != null || everyone) {
            throw usage("--add takes --name NAME and --allow PEER, and no TARGET");
        }
        TunnelDeclaration stored = DeclaredTunnels.of(configuration(), "expose").stream()
                .filter(table -> table.name().equals(name))
                .map(table -> DeclaredTunnels.expose(table.requireWellFormed(this)))
                .findFirst()
                .orElseThrow(() -> usage("there is no stored tunnel " + name + "; store it with --save first"));
        if (stored.everyone()) {
            throw usage(name + " is public, so it admits every peer already");
        }
        TunnelDeclaration added =
                fromArguments(TunnelDeclaration.text(stored.target()), Contacts.read(shell().environment()));
        List<String> all = Stream.concat(stored.allowed().stream(), added.allowed().stream())
                .distinct()
                .toList();
        return new TunnelDeclaration(stored.name(), stored.target(), all, /* everyone= */ false);
    }

    private List<TunnelDeclaration> declarations(Console console) {
        // --allow takes several values, so it also takes a target that follows them.
        if (target == null
                && allowed.size() > 1
                && !allowed.getLast().equals(TunnelDeclaration.FLEET)
                && allowed.getLast().matches("[0-9]+(/.*)?|.*:.*|[.~]?/(?!p2p/|ip[46]/|dns).*")) {
            target = allowed.removeLast();
        }
        if (target != null) {
            Contacts known = Contacts.read(shell().environment());
            TunnelDeclaration tunnel = fromArguments(target, known);
            tunnel.warnings(known).forEach(console::note);
            return List.of(tunnel);
        }
        List<TunnelDeclaration> declared = DeclaredTunnels.of(configuration(), "expose").stream()
                .filter(table -> name == null || table.name().equals(name))
                .map(table -> DeclaredTunnels.expose(table.requireWellFormed(this)))
                .toList();
        if (declared.isEmpty() || save || !allowed.isEmpty() || everyone) {
            throw usage("missing argument TARGET: specify the server to offer, such as 127.0.0.1:22");
        }
        Contacts contacts = Contacts.readOrNone(shell().environment());
        for (TunnelDeclaration tunnel : declared) {
            tunnel.warnings(contacts).forEach(console::note);
        }
        return declared;
    }

    private TunnelDeclaration fromArguments(String server, Contacts contacts) {
        String service = name;
        if (service == null) {
            throw usage(
                    "missing option --name NAME: choose the name by which peers ask for " + server + ", such as ssh");
        }
        if (allowed.isEmpty() != everyone) {
            throw usage(
                    everyone
                            ? "--allow and --public cannot be combined; leave out --public to admit only these peers"
                            : "access is denied by default: add --allow PEER, or --public to admit every peer");
        }
        try {
            TunnelDeclaration tunnel =
                    DeclaredTunnels.declaration(service, TunnelAddress.parse(server), allowed, everyone);
            // An unknown name on the command line is a typo, whereas one in a table may be a removed contact.
            allowed.stream()
                    .filter(entry -> !entry.equals(TunnelDeclaration.FLEET))
                    .forEach(contacts::resolve);
            return tunnel;
        } catch (PeerException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }
}
