package dev.starling.cli.up;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.Strictness;
import dev.starling.cli.session.DrainOptions;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.ProfileSession;
import dev.starling.cli.session.ResumeOptions;
import dev.starling.cli.session.TunnelHostOptions;
import dev.starling.cli.space.KeeperOptions;
import dev.starling.cli.transfer.InboxOptions;
import dev.starling.cli.tunnel.TunnelTables;
import dev.starling.encoding.Multiaddr;
import dev.starling.node.host.AppliedSettings;
import dev.starling.node.host.ProfileProcess;
import dev.starling.node.network.FleetRelay;
import dev.starling.node.network.HostNetwork;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.FolderLocation;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.UserFolders;
import dev.starling.node.service.Installation;
import dev.starling.node.service.ServiceProcess;
import dev.starling.node.spaces.HeldSpaces;
import dev.starling.peer.PeerException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling up}. */
@Command(
        header = "Stay online: run your tunnels, and keep your contacts connected.",
        description = {
            "Runs the [expose.NAME] and [forward.NAME] tables of the configuration file, and applies changes of that file"
                    + " and of the contacts within two seconds, or on SIGHUP. Your other commands use its connections, so"
                    + " they start quickly. It keeps your spaces in step. 'starling service install' starts it at each login."
                    + " A mistake stops only the part that has it, and 'starling status' shows it.",
            "",
            "Runs until Ctrl-C or SIGTERM. With --json the first line is {\"event\":\"listening\",\"peerId\",\"addrs\","
                    + "\"ticket\",\"services\"}; then the events of 'starling expose' and 'starling forward', and"
                    + " \"exposed\", \"removed\" and \"reloaded\"."
        },
        footer = {
            "  starling up",
            "  starling up --inbox ~/Inbox",
            "  starling up --map-ports",
            "  starling up --resume-timeout 8h"
        })
public final class UpCommand extends CliCommand {
    @Option(
            names = "--relay",
            order = 5,
            description =
                    "Introduce the machines of your fleet to each other and relay for them, as a seed does. This machine needs a public address. It listens at port 9001.")
    private boolean relay;

    @Mixin
    private final DrainOptions drain = new DrainOptions();

    @Mixin
    private final InboxOptions inbox = new InboxOptions();

    @Mixin
    private final KeeperOptions keeper = new KeeperOptions();

    @Mixin
    private final ResumeOptions resume = new ResumeOptions();

    @Mixin
    private final TunnelHostOptions network = new TunnelHostOptions();

    @Mixin
    private final HostSettings settings = HostSettings.forBulk();

    public UpCommand(Shell shell) {
        super(shell);
    }

    @Override
    public Strictness strictness() {
        return Strictness.IDENTITY_ONLY;
    }

    @Override
    public void checkValues() {
        inbox.check(this);
        keeper.check(this);
        settings.check(this);
    }

    @Override
    public int run(Console console) {
        checkValues();
        AppliedSettings applied = new AppliedSettings(UserFolders.of(shell().environment())
                .filter(folders -> !settings.hasKey() && settings.state() == null && folders.hasIdentity()));
        if (mayHaveLostBootstrap() && !applied.bootstrap().isEmpty()) {
            console.note("using the bootstrap peers of the previous run, because the configuration has no valid ones");
        }
        int keptPort = settings.lastingId(shell()).map(HostNetwork::keptPort).orElse(0);
        UpSettings initial = currentSettings(applied.bootstrap(), keptPort, /* everywhere= */ false);
        // Losing the last seed must not also end the connections in the local network.
        boolean everywhere = network.listen().isEmpty() && !network.staysOnLoopback(network.bootstrap());
        Optional<FolderLocation> state = configuredState();
        state.ifPresent(FolderLocation::requireDisk);
        try (UpWatchdog watchdog = new UpWatchdog(Installation.ofProcess(), shell().err(), Runtime.getRuntime()::halt);
                ServiceProcess service = new ServiceProcess(shell().environment(), console::note);
                UpSpaces spaces = new UpSpaces();
                ProfileSession session = new ProfileSession(this, console, settings, network, RunningCommand.Rank.UP)) {
            session.process().ifPresentOrElse(UpCommand::requireNoOther, () -> checkOtherIdentity(console));
            connect(session);
            UpParts parts = new UpParts(this, console, session, spaces.open(shell(), session));
            state.ifPresent(location -> location.remember(session.log()::note));
            try (UpRun run = new UpRun(this, console, session, settings, initial, applied, parts)) {
                run.serve(
                        service,
                        watchdog,
                        () -> ((UpCommand) reread()).currentSettings(run.bootstrap(), keptPort, everywhere));
                return ExitCode.DONE;
            }
        }
    }

    /** Throws if the key or the disk of the state folder is unavailable, which are the settings that prevent a start. */
    void requireIdentity() {
        var _ = settings.lastingId(shell());
        configuredState().ifPresent(FolderLocation::requireDisk);
    }

    /** Without its disk, the state folder would be created again, with an identity that no contact knows. */
    private Optional<FolderLocation> configuredState() {
        return Optional.ofNullable(settings.state())
                .filter(_ -> configuration().provides("--state"))
                .flatMap(folder -> UserFolders.of(shell().environment())
                        .map(profile -> new FolderLocation(profile.owned(), "up.state", folder)));
    }

    /** Opens the host. If an address is unavailable, the host gets free ports on the same interfaces, or else on loopback. */
    private void connect(ProfileSession session) {
        if (tryToConnect(session)) {
            return;
        }
        network.listenByDefault(0, !network.staysOnLoopback(network.bootstrap()));
        network.listenInstead(network.listenAtFreePorts());
        if (tryToConnect(session)) {
            session.log()
                    .note(
                            network.listen().isEmpty()
                                    ? "listening at free ports, because the usual one is unavailable"
                                    : "listening at free ports too, because a configured port is unavailable");
        } else {
            network.listenInstead(List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0")));
            session.connect();
            session.log().note("listening on loopback too, because a configured address is unavailable");
        }
    }

    private boolean tryToConnect(ProfileSession session) {
        try {
            session.connect();
            return true;
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.CANNOT_BIND
                    || (given().contains("--listen") && !configuration().provides("--listen"))) {
                throw e;
            }
            return false;
        }
    }

    private boolean mayHaveLostBootstrap() {
        return network.bootstrap().isEmpty()
                && !configuration().provides("--bootstrap")
                && configuration().content().mistakes().stream()
                        .anyMatch(mistake -> mistake.table().isEmpty()
                                || mistake.key().equals("bootstrap")
                                || configuration().skipped().contains(mistake));
    }

    /** @param earlierBootstrap replaces bootstrap peers that a mistake may have removed, without which no contact finds this host */
    private UpSettings currentSettings(List<Multiaddr> earlierBootstrap, int keptPort, boolean everywhere) {
        if (mayHaveLostBootstrap()) {
            network.bootstrap(earlierBootstrap);
        }
        boolean fleetWithoutSeed = network.bootstrap().isEmpty()
                && Contacts.readOrNone(shell().environment()).fleet().active().isPresent();
        network.listenByDefault(relay ? FleetRelay.PORT : keptPort, relay || everywhere || fleetWithoutSeed);
        settings.describe(this);
        settings.dials(network.bootstrap(), List.of());
        UpSettings.Host host = new UpSettings.Host(
                network.settings(settings.security),
                relay,
                settings.joinTimeout(),
                Optional.ofNullable(settings.trust));
        return new UpSettings(
                TunnelTables.of(configuration()), inbox, keeper, host, drain, resume.timeout(), configuration());
    }

    /** Closes the folder of the spaces, which must follow the end of the host that uses it. */
    private static final class UpSpaces implements AutoCloseable {
        private Optional<HeldSpaces> held = Optional.empty();

        HeldSpaces open(Shell shell, ProfileSession session) {
            held = Optional.of(new HeldSpaces(
                    session.ownHosts().getFirst().peer(),
                    session.process().flatMap(_ -> UserFolders.of(shell.environment())),
                    session.log()::note));
            return held.get();
        }

        @Override
        public void close() {
            held.ifPresent(HeldSpaces::close);
        }
    }

    private static void requireNoOther(ProfileProcess process) {
        if (!process.claimUp()) {
            String other = process.others().stream()
                    .filter(one -> one.rank() == RunningCommand.Rank.UP)
                    .map(RunningCommand::command)
                    .findFirst()
                    .orElse("'starling up'");
            throw new CommandFailed(
                    other + " already runs for this profile, and applies changes of its files by itself;"
                            + " 'starling status' shows it");
        }
    }

    private void checkOtherIdentity(Console console) {
        if (!settings.hasKey() && settings.state() == null) {
            throw usage("this user has no identity yet; create one with 'starling init'");
        }
        console.note(
                "with --key or --state, this host does not have the profile's identity, so your other commands do not"
                        + " use it");
    }
}
