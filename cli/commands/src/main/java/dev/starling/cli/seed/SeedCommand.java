package dev.starling.cli.seed;

import dev.starling.cli.address.SeedAddressConverter;
import dev.starling.cli.address.UdpAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.FailedEvent;
import dev.starling.cli.frame.OpenDefault;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.operations.LogLevel;
import dev.starling.cli.operations.NodeLog;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.cli.session.DrainOptions;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.SrpNetworkOptions;
import dev.starling.cli.space.KeeperOptions;
import dev.starling.cli.space.SpaceFields;
import dev.starling.cli.space.SpaceService;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.netcheck.AddressScope;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.SeedFolder;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.node.profile.UserFolders;
import dev.starling.node.spaces.HeldSpaces;
import dev.starling.peer.PeerException;
import dev.starling.seed.Seed;
import dev.starling.seed.SeedOptions;
import dev.starling.seed.SeedService;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code starling seed}. */
@Command(
        header = "Run a seed: a public bootstrap peer, optionally with relay services.",
        description = {
            "A seed runs on a machine with a public address, and lets peers behind NATs find and reach each other. With --all, it serves tunnels, file transfers, chats and browsers; its users run 'starling init HOST' once. It cannot read what it relays.",
            "",
            "Without a service option, it serves only the groups of 'publish' and 'subscribe'. A network should have at least two seeds, because peers cannot detect every NAT type with one.",
            "",
            "Runs until Ctrl-C or SIGTERM. With --json the first line is"
                    + " {\"event\":\"listening\",\"address\",\"port\",\"peerId\",\"libp2pPeerId\",\"addrs\"}, with --relay also"
                    + " \"relay\" and \"webrtc\", with --stun \"stun\", with --mailbox \"mailbox\", with --transit \"transit\","
                    + " with --turn \"turn\":{\"urls\"}, with --metrics \"metrics\".",
            "",
            "If a configuration file is in use, SIGHUP reloads the allow-lists, the limits and the log settings from it."
                    + " Otherwise SIGHUP ends the seed. Under systemd, the seed reports its state through NOTIFY_SOCKET."
        },
        footer = {
            "  starling seed --listen 192.0.2.8:9001 --all",
            "  starling seed --listen 0.0.0.0:9001 --announce 192.0.2.8 --all",
            "  starling seed --listen 127.0.0.1:9001",
            "  starling seed --listen 0.0.0.0:9001 --state /var/lib/starling/seed --bootstrap 192.0.2.7:9001",
            "  starling seed --listen 192.0.2.8:9001 --relay --relay-allow 198.51.100.0/24 --metrics 127.0.0.1:9464"
        })
public final class SeedCommand extends CliCommand {
    private static final String LISTEN = "127.0.0.1:" + SeedAddressConverter.DEFAULT_PORT;

    /**
     * The resolved options.
     *
     * @param stun the endpoints of the STUN server; empty if it is disabled
     * @param fixedOptions the values with which a reload compares the file
     */
    private record Plan(
            Endpoint listen,
            List<Endpoint> stun,
            Optional<IpAddress> announced,
            ServiceSettings settings,
            Map<String, Optional<Object>> fixedOptions) {}

    @Spec
    private @Nullable CommandSpec model;

    @Mixin
    private final DrainOptions drain = new DrainOptions();

    @Mixin
    private final SrpNetworkOptions network = new SrpNetworkOptions();

    @Mixin
    private final AnnounceOption announce = new AnnounceOption();

    @Mixin
    private final RelayOptions relay = new RelayOptions();

    @Mixin
    private final BrowserListener browsers = new BrowserListener();

    @Mixin
    private final StunOptions stun = new StunOptions();

    @Mixin
    private final TurnOptions turn = new TurnOptions();

    @Mixin
    private final WormholeOptions wormhole = new WormholeOptions();

    @Mixin
    private final OperationsOptions operations = new OperationsOptions();

    @Mixin
    private final AdmissionOptions admission = new AdmissionOptions();

    @Mixin
    private final KeeperOptions keeper = new KeeperOptions();

    @Option(
            names = "--all",
            order = 0,
            description =
                    "Enable all services: --relay, --stun, --turn, --mailbox, --transit and a Kademlia DHT server. After 'starling init', a peer gets TURN credentials for 12 hours.")
    private boolean all;

    @OptionTraits({})
    @Option(
            names = "--ephemeral",
            order = 12,
            description = "Keep the state only in memory, so that a restart loses the messages and the removals from"
                    + " fleets that this seed has confirmed. Default: it is stored; see --state.")
    private boolean ephemeral;

    /** The number of reservations for which the connection limits were sized at the start. */
    private int reservationCapacity = RelayOptions.PEERS;

    /** The number of circuits of one peer for which the stream limits were sized at the start. */
    private int circuitCapacity = SeedOptions.RELAY_LIMITS.circuitsPerPeer();
    /** Whether a reload has read a {@code [seed]} table. */
    private boolean reloadedTable;

    public SeedCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        // The command line may enable the services whose options the file sets.
        all = true;
        settings();
        announce.check(this);
        operations.metricsAddress(this);
    }

    @Override
    public int run(Console console) {
        Map<String, Optional<Object>> fixed = fixedOptions();
        ServiceSettings settings = settings();
        Optional<String> warning = checkForLostSettings(settings);
        reservationCapacity = Math.max(RelayOptions.PEERS, reservations(settings));
        circuitCapacity = Math.max(circuitCapacity, circuitsOfPeer(settings));
        Endpoint listen =
                (network.listen == null ? UdpAddress.parse(LISTEN) : network.listen).endpoint(shell().worlds());
        Plan plan =
                new Plan(listen, stun.sockets(this, listen, turn.wanted(all)), announce.address(this), settings, fixed);
        Optional<Endpoint> metrics = operations.metrics(this);
        try (NodeLog log = openLog(console, settings)) {
            warning.ifPresent(console::note);
            try (SeedFolder folder = openFolderInProfile(console, listen.port());
                    SeedSupervisor supervisor = new SeedSupervisor(shell(), log, metrics, settings)) {
                serve(console, plan, log, supervisor, folder);
                return ExitCode.DONE;
            } catch (CommandFailed | PeerException e) {
                if (!log.isEnabled()) {
                    throw e;
                }
                // The dispatcher would print the failure in a form that a reader of the log cannot parse.
                String error = String.valueOf(e.getMessage());
                log.log(LogLevel.ERROR, "seed", error);
                if (console.json()) {
                    console.out().lineNow(new FailedEvent(error));
                }
                return ExitCode.FAILED;
            }
        }
    }

    private Optional<String> checkForLostSettings(ServiceSettings settings) {
        List<String> open = settings.openServices();
        return open.isEmpty()
                ? Optional.empty()
                : OpenDefault.check(this, "leaves these services open to every client: " + String.join(", ", open));
    }

    private boolean hasTable() {
        return configuration().inFile().stream()
                .anyMatch(setting -> setting.table().equals(List.of("seed")));
    }

    /** Validates the options, applies {@code --all}, and returns the settings that a reload can change. */
    private ServiceSettings settings() {
        network.check(this);
        if (ephemeral && network.state != null) {
            throw usage("--ephemeral stores nothing, but --state names a folder; leave out one of them");
        }
        relay.check(this, turn.wanted(all) || wormhole.relays());
        turn.check(this, all);
        browsers.check(this, all || relay.enabled());
        if (all) {
            relay.enable();
            wormhole.enable();
        }
        relay.checkListeners(this);
        keeper.check(this);
        if (!keeper.allowed().isEmpty() && (ephemeral || !relay.enabled())) {
            throw usage("--keep-allow needs a stored state and the relay's listeners; "
                    + (ephemeral ? "leave out --ephemeral" : "add --relay or --all"));
        }
        long userRate = relay.bytesPerSecond();
        return new ServiceSettings(
                operations.level(),
                operations.format(),
                admission.relay(this, relay.enabled(), userRate),
                admission.mailbox(this, wormhole.hasMailbox()),
                admission.transit(this, wormhole.relays(), userRate),
                admission.turn(this, turn.wanted(all), userRate, turn.accounts(this)));
    }

    /** Returns the values of the options that only a restart can change, by key. Call it before {@link #settings}. */
    private Map<String, Optional<Object>> fixedOptions() {
        Map<String, Optional<Object>> values = new TreeMap<>();
        for (OptionSpec option : Objects.requireNonNull(model).options()) {
            String name = option.longestName();
            if (!OptionTrait.RELOADABLE.isDeclaredBy(option)) {
                values.put(name.substring("--".length()), Optional.ofNullable(option.getValue()));
            }
        }
        return values;
    }

    /** Reads the configuration again, and compares it with the options that only a restart can change. */
    SeedSupervisor.Reloaded reload(Map<String, Optional<Object>> fixed) {
        SeedCommand next = (SeedCommand) reread();
        // The profile's file is optional, but without it the running services would lose their allow-lists.
        if (next.configurationFile().isEmpty()) {
            throw new CommandFailed("the file no longer exists");
        }
        if ((hasTable() || reloadedTable) && !next.hasTable()) {
            throw new CommandFailed(
                    "the file no longer has a [seed] table, so it may be truncated; to return to the defaults, keep the line [seed]");
        }
        List<String> needRestart = next.fixedOptions().entrySet().stream()
                .filter(option -> !option.getValue().equals(fixed.get(option.getKey())))
                .map(Map.Entry::getKey)
                .toList();
        next.admission.tolerateUnknownContacts();
        ServiceSettings settings = next.settings();
        requireWithin("--relay-max-reservations", reservations(settings), reservationCapacity);
        requireWithin("--relay-max-circuits-per-peer", circuitsOfPeer(settings), circuitCapacity);
        reloadedTable = next.hasTable();
        return new SeedSupervisor.Reloaded(settings, needRestart);
    }

    private static void requireWithin(String option, int wanted, int capacity) {
        if (wanted > capacity) {
            throw new CommandFailed(option + " can be raised above " + capacity + " only by a restart, not to " + wanted
                    + " by a reload; restart the seed to apply it");
        }
    }

    private static int circuitsOfPeer(ServiceSettings settings) {
        return settings.relay().map(wanted -> wanted.limits().circuitsPerPeer()).orElse(0);
    }

    private static int reservations(ServiceSettings settings) {
        return settings.relay().map(wanted -> wanted.limits().reservations()).orElse(0);
    }

    private NodeLog openLog(Console console, ServiceSettings settings) {
        if (!operations.isAnyGiven()
                && !admission.isAnyGiven()
                && configurationFile().isEmpty()) {
            return NodeLog.disabled(console::note);
        }
        NodeLog log =
                NodeLog.start(line -> Console.write(shell(), line + "\n"), settings.logLevel(), settings.logFormat());
        console.notesTo(note -> log.log(LogLevel.WARN, "seed", note));
        return log;
    }

    /** Returns null if the options name another place for the state, or none. */
    private @Nullable SeedFolder openFolderInProfile(Console console, int port) {
        if (ephemeral || network.state != null) {
            return null;
        }
        try {
            return SeedFolder.open(UserFolders.required(shell().environment()), port, console::note);
        } catch (PeerException e) {
            throw new CommandFailed("the seed on port " + port + " cannot store its state: " + e.getMessage()
                    + ". --state DIR names another folder, and --ephemeral stores nothing");
        }
    }

    private void serve(
            Console console, Plan plan, NodeLog log, SeedSupervisor supervisor, @Nullable SeedFolder folder) {
        AtomicReference<Seed> started = new AtomicReference<>();
        try (HostSession session = open(console, plan.listen, folder, (world, identity, common, stop) -> {
            shell().worlds().logProblems(world, (level, line) -> logProblem(console, log, level, line));
            Seed seed = Seed.start(world, new SeedConfiguration(options -> {
                configure(options, plan, supervisor);
                options.identity(identity).peer(common).onWarning(console::note).onFailure(stop::because);
                if (log.isEnabled()) {
                    options.peer(peer -> peer.onConnection(supervisor.metrics.connections));
                }
            }));
            started.set(seed);
            return seed.peer();
        })) {
            Seed seed = Objects.requireNonNull(started.get());
            seed.relay().ifPresent(service -> service.onCircuitClosed(supervisor.metrics.circuitDurations::add));
            RunningServices services = new RunningServices(seed);
            SeedBanner banner =
                    new SeedBanner(seed, turn.saveGeneratedUser(seed), plan.announced, supervisor.monitoring());
            keepSpaces(session, console);
            configurationFile()
                    .ifPresent(
                            file -> supervisor.reloadOnHangup(this, file, () -> reload(plan.fixedOptions), services));
            supervisor.monitor(services);
            announceStart(console, log, banner);
            supervisor.run(services, session.stop());
            if (session.stop().isSigterm()) {
                supervisor.drain(services, () -> drain.drain(session.stop(), console, List.of(session.world()::drain)));
            }
            session.stop().check();
        }
    }

    private void keepSpaces(HostSession session, Console console) {
        HeldSpaces spaces = new HeldSpaces(session.peer(), Optional.empty(), console::note);
        List<String> allowed = keeper.allowed();
        if (!allowed.isEmpty()) {
            Contacts contacts = Contacts.readOrNone(shell().environment());
            contacts.warningsFor("keep-allow", allowed).forEach(console::note);
            spaces.keep(TunnelDeclaration.rule(allowed, contacts), keeper.limitBytes());
        }
        session.showStatus(
                "seed",
                () -> Optional.of(new StatusFields(SpaceFields.of(spaces))),
                Map.of(SpaceService.NAME_AT_SEED, new SpaceService(spaces)));
    }

    record StatusFields(Optional<List<SpaceFields>> spaces) {}

    private static void logProblem(Console console, NodeLog log, System.Logger.Level level, String line) {
        if (log.isEnabled() && level == System.Logger.Level.INFO) {
            log.log(LogLevel.INFO, "seed", line);
        } else {
            console.note(line);
        }
    }

    private void configure(SeedOptions seed, Plan plan, SeedSupervisor supervisor) {
        seed.listen(plan.listen.toString())
                .service(SeedService.DHT, all)
                .service(SeedService.STUN, !plan.stun.isEmpty())
                .onRefusal(supervisor.refusals)
                // A seed that relays only for some peers issues no TURN credentials.
                .publishTurnUser(() -> all && supervisor.settings.isRelayOpen());
        plan.announced.ifPresent(seed::announce);
        plan.settings.apply(seed);
        relay.apply(seed);
        browsers.apply(seed, all);
        wormhole.apply(seed);
        if (!plan.stun.isEmpty()) {
            seed.port(SeedService.STUN, plan.stun.getFirst().port())
                    .stunAddresses(plan.stun.stream().map(Endpoint::ip).toList());
        }
        if (turn.wanted(all)) {
            turn.apply(this, seed, plan.stun.getFirst(), plan.announced);
        }
    }

    private void announceStart(Console console, NodeLog log, SeedBanner banner) {
        console.result(banner::json, () -> banner.text(console.paint()));
        log.log(LogLevel.INFO, "seed", "listening", banner.logFields());
        if (all && network.listen == null) {
            console.note("all services listen on 127.0.0.1, so only this machine can use them; to serve others, add"
                    + " --listen 0.0.0.0:9001");
        } else if (banner.announced().isEmpty()
                && AddressScope.of(banner.seed().endpoints().getFirst().ip()) == AddressScope.LOCAL_NETWORK) {
            console.note(
                    "these addresses are private; if a NAT maps a public address to this machine, as on a cloud server, add"
                            + " --announce PUBLIC-ADDRESS");
        }
        if (turn.wanted(all) && !all && !turn.hasUsers()) {
            console.note(
                    "the TURN server has no users; add --turn-credentials-file FILE for a generated one, or --all");
        }
    }

    private HostSession open(
            Console console, Endpoint listen, @Nullable SeedFolder folder, HostSession.PeerFactory factory) {
        try {
            return network.openSeed(shell(), console, folder, factory);
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.CANNOT_BIND
                    && AddressScope.of(listen.ip()) == AddressScope.INTERNET
                    && !shell().worlds().ownAddresses().contains(listen.ip())) {
                throw new CommandFailed(e.getMessage() + "; if a NAT maps this address to the machine, use --listen "
                        + (listen.ip().v4() ? "0.0.0.0:" : "[::]:") + listen.port() + " --announce " + listen.ip());
            }
            throw e;
        }
    }
}
