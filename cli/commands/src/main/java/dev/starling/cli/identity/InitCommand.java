package dev.starling.cli.identity;

import dev.starling.cli.address.SeedAddressConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.profile.Configuration;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.cli.profile.SharedKey;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.ProfileIdentity;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.KeyFormat;
import dev.starling.internal.host.Addresses;
import dev.starling.internal.host.bootstrap.ServiceDirectory;
import dev.starling.internal.host.http.UrlText;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.internal.store.state.KeyFile;
import dev.starling.internal.transfer.wormhole.MailboxUrl;
import dev.starling.node.network.PublicServices;
import dev.starling.node.profile.IdentityUse;
import dev.starling.node.profile.ProfileFiles;
import dev.starling.node.profile.RememberedPeersFile;
import dev.starling.node.profile.TomlFile;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.transfer.TransferOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code starling init}. */
@Command(
        header = "Create this user's lasting identity and configuration file.",
        description = {
            "Afterwards, commands use both without flags. With SEED, they meet other peers at that 'starling seed --all' and"
                    + " use its other services. Without it, they use the public IPFS network; init tests that and the public mailbox"
                    + " server, and exits with 1 if neither works. Running it again keeps the"
                    + " identity and your own settings, and SEED replaces the earlier one. If SEED does not respond, its known"
                    + " settings stay, or its default ports are assumed; the exit code is still 0.",
            "",
            "With --json one line {\"event\":\"initialized\",\"peerId\",\"identity\",\"config\",\"bootstrap\",\"created\","
                    + "\"verified\",\"delegatedRouters\",\"reached\"}; verified is true if SEED has reported its services,"
                    + " and reached lists \"network\" and \"mailbox\" if these public services work."
        },
        footer = {
            "  starling init",
            "  starling init seed.example.org",
            "  starling init seed.example.org backup.example.org"
        })
public final class InitCommand extends CliCommand {
    private static final Duration SEED_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PUBLIC_TIMEOUT = Duration.ofSeconds(10);
    private static final String TEMPLATE = """
            # Starling's configuration. 'starling config' shows the values in use and their origins.
            # Keys above the first table apply to all commands. A table such as [chat] sets options of one command.
            # A table such as [expose.ssh], with the keys target and allow, declares a tunnel.

            """;

    @Parameters(
            arity = "0..*",
            paramLabel = "SEED",
            description =
                    "Address of your own server that runs 'starling seed --all' or 'starling up --relay', as HOST, HOST:PORT or multiaddr; the default port is 9001. With several, any one suffices. Without one, peers find each other in the public IPFS network.")
    private List<String> seedTexts = new ArrayList<>();

    private List<Multiaddr> seeds = List.of();
    private final List<Multiaddr> responsive = new CopyOnWriteArrayList<>();

    @Option(
            names = "--only",
            order = 9,
            description = "Remove the other seeds, even if SEED is already one of several.")
    private boolean only;

    /** The seed whose mailbox server and other services the profile uses. */
    private @Nullable Multiaddr seed;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            order = 10,
            converter = Durations.class,
            description =
                    "Time to wait for SEED or a public service to respond, e.g. 500ms or 30s. Default: 5s for SEED, and otherwise 10s.")
    private @Nullable Duration timeout;

    @OptionTraits({})
    @Option(names = "--no-test", order = 10, description = "Do not contact the public services to test them.")
    private boolean noTest;

    @Option(
            names = "--no-delegated-router",
            order = 11,
            description = "Do not ask " + Configuration.PUBLIC_ROUTER
                    + " for the providers of IPFS content. It would learn your IP address and the CIDs that you fetch.")
    private boolean noRouter;

    @OptionTraits({})
    @Option(names = "--new-identity", order = 12, description = "Create another key, because the earlier one is lost.")
    private boolean newIdentity;

    public InitCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        seeds = seedTexts.stream().map(this::parseSeed).toList();
        if (only && seeds.isEmpty()) {
            throw usage("--only requires SEED: name the seed to keep");
        }
        UserFolders folders = UserFolders.required(shell().environment());
        Path file = namedConfigurationFile().orElse(folders.configFile());
        Identity fresh = Identity.generate(new SecureRandom());
        Identity identity = identity(folders, fresh, console);
        Optional<ServiceDirectory> reported = chooseSeed(console);
        Multiaddr node = seed;
        TomlFile config = TomlFile.readOr(file, TEMPLATE);
        SeedSettings settings = new SeedSettings(config);
        boolean isNew = Files.notExists(file);
        List<String> earlierBootstrap = settings.values(SharedKey.BOOTSTRAP);
        boolean routerChanged = chooseRouter(config, isNew, console);
        if (node != null || isNew || routerChanged) {
            if (node == null && isNew) {
                config.set(SharedKey.BOOTSTRAP.key(), List.of(Configuration.PUBLIC_NETWORK));
            } else if (node != null) {
                useSeeds(config, node, reported, console);
                TomlFile earlier = TomlFile.readOr(file, TEMPLATE);
                if (!settings.includes(new SeedSettings(earlier))) {
                    console.note("the earlier settings are saved in " + earlier.backUp());
                }
            }
            folders.create(file.toAbsolutePath().resolve("..").normalize());
            config.write(settings.hasPassword() ? StagedFile.Access.OWNER_ONLY : StagedFile.Access.DEFAULT);
        }
        List<String> bootstrap = settings.values(SharedKey.BOOTSTRAP);
        if (node != null && namedConfigurationFile().isEmpty()) {
            FleetKey.shareSeeds(shell(), console, earlierBootstrap, bootstrap, responsive);
        }
        if (settings.values(SharedKey.DELEGATED_ROUTER).contains(Configuration.PUBLIC_ROUTER)) {
            PublicNetworkNotes.explainRouter(console);
        }
        Optional<PublicServices> services = Optional.empty();
        if (bootstrap.contains(Configuration.PUBLIC_NETWORK)) {
            PublicNetworkNotes.explainNetwork(console);
            services = noTest ? Optional.empty() : Optional.of(testPublicServices(folders, settings, console));
        }
        boolean created = identity.peerId().equals(fresh.peerId());
        print(console, identity, folders.identityFile(), file, settings, created, reported.isPresent(), services);
        String failure =
                services.map(found -> PublicNetworkNotes.report(found, console)).orElse("");
        if (!failure.isEmpty()) {
            throw new CommandFailed(failure);
        }
        return ExitCode.DONE;
    }

    /** Tests the public services, and remembers further bootstrap nodes if only those work. */
    private PublicServices testPublicServices(UserFolders folders, SeedSettings settings, Console console) {
        List<String> bootstrap = settings.values(SharedKey.BOOTSTRAP);
        URI mailbox = settings.values(SharedKey.RELAY_URL).stream()
                .flatMap(url -> MailboxUrl.parse(url).stream())
                .findFirst()
                .orElse(TransferOptions.PUBLIC_SERVER);
        // An entry may also be the name of a contact.
        List<String> addresses =
                bootstrap.stream().filter(Addresses::isLibp2p).collect(Collectors.toCollection(ArrayList::new));
        Duration limit = Objects.requireNonNullElse(timeout, PUBLIC_TIMEOUT);
        RememberedPeersFile remembered = new RememberedPeersFile(
                folders, addresses.stream().map(Addresses::parseLibp2p).toList());
        remembered.read().forEach(address -> addresses.add(address.toString()));
        PublicServices found;
        try (HostSession session = HostSession.open(
                shell(), console, new HostSettings().as(IdentityUse.NONE), options -> options.outboundOnly(true))) {
            found = session.await(
                    "the public network",
                    () -> shell().worlds().testPublicServices(session.world(), addresses, mailbox, limit));
        }
        if (!found.furtherNodes().isEmpty()) {
            // As remembered peers, they serve only the commands that join the public network.
            remembered.write(found.furtherNodes());
        }
        return found;
    }

    /**
     * Gives a new profile for the public network the public router, and removes that router if the user declines it or moves from that
     * network to a seed. Returns whether the file has changed.
     */
    private boolean chooseRouter(TomlFile config, boolean isNew, Console console) {
        String key = SharedKey.DELEGATED_ROUTER.key();
        if (isNew && seed == null && !noRouter) {
            config.set(key, List.of(Configuration.PUBLIC_ROUTER));
            return true;
        }
        SeedSettings settings = new SeedSettings(config);
        boolean leavesPublicNetwork = seed != null
                && (!settings.names(seed) || only || seeds.size() > 1)
                && !seeds.contains(Multiaddr.parse(Configuration.PUBLIC_NETWORK))
                && settings.values(SharedKey.BOOTSTRAP).contains(Configuration.PUBLIC_NETWORK);
        List<String> routers = new ArrayList<>(settings.values(SharedKey.DELEGATED_ROUTER));
        if (!(noRouter || leavesPublicNetwork) || !routers.removeIf(Configuration.PUBLIC_ROUTER::equals)) {
            return false;
        }
        if (routers.isEmpty()) {
            config.remove(key);
        } else {
            config.set(key, routers);
        }
        console.note("the delegated router " + Configuration.PUBLIC_ROUTER + " is no longer used");
        return true;
    }

    /** Returns the profile's identity, which is {@code fresh} if it had none. */
    private Identity identity(UserFolders folders, Identity fresh, Console console) {
        Path key = folders.identityFile();
        boolean missing = !ProfileFiles.mayExist(key) || isEmptyFile(key);
        if (newIdentity && !missing) {
            throw new CommandFailed("--new-identity replaces only a lost key; move " + key + " away first");
        }
        if (missing && folders.hadIdentity() && !newIdentity) {
            throw folders.lostIdentity();
        }
        if (missing) {
            folders.recordMissingIdentity();
            folders.create(folders.data());
            folders.whileLocked("identity", () -> {
                boolean empty = isEmptyFile(key);
                if (empty || !ProfileFiles.mayExist(key)) {
                    KeyFile.write(key, fresh, KeyFormat.IDENTITY, /* replace= */ empty);
                }
                if (empty) {
                    console.note(
                            key
                                    + " was empty, so it has a new key now; if peers know an earlier one, restore it from a backup");
                }
            });
        }
        return ProfileIdentity.read(folders);
    }

    /** Earlier releases leave an empty key file if they are killed. */
    private static boolean isEmptyFile(Path file) {
        try {
            return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && Files.size(file) == 0;
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Asks all seeds, and chooses the first that has a mailbox server, or else the first that responds. Returns its services. */
    private Optional<ServiceDirectory> chooseSeed(Console console) {
        Optional<ServiceDirectory> best = Optional.empty();
        for (Multiaddr node : seeds) {
            Optional<ServiceDirectory> reported =
                    node.has(MultiaddrProtocol.DNSADDR) ? Optional.empty() : ask(node, console);
            if (seed == null || merit(reported) > merit(best)) {
                seed = node;
                best = reported;
            }
        }
        return best;
    }

    /** In a list of parameters, picocli would report an invalid address only as an unexpected argument. */
    private Multiaddr parseSeed(String text) {
        try {
            return new SeedAddressConverter().convert(text);
        } catch (TypeConversionException e) {
            throw usage("invalid SEED: " + e.getMessage());
        }
    }

    private static int merit(Optional<ServiceDirectory> reported) {
        return reported.map(services -> services.mailboxPort() == 0 ? 1 : 2).orElse(0);
    }

    private void useSeeds(TomlFile config, Multiaddr chosen, Optional<ServiceDirectory> reported, Console console) {
        if (only || seeds.size() > 1) {
            SeedSettings settings = new SeedSettings(config);
            List<String> addresses =
                    seeds.stream().map(settings::withKnownId).distinct().toList();
            boolean hasMailbox =
                    reported.filter(services -> services.mailboxPort() != 0).isPresent();
            boolean moved = settings.removeServicesExceptAt(hasMailbox ? List.of(chosen) : seeds);
            // The services of a seed that is down stay, unless another seed can replace them.
            if (hasMailbox || settings.values(SharedKey.RELAY_URL).isEmpty()) {
                if (moved && reported.isEmpty()) {
                    settings.useServices(chosen, ServiceDirectory.ASSUMED);
                }
                useSeed(config, chosen, reported, console);
            }
            config.set(SharedKey.BOOTSTRAP.key(), addresses);
            seeds.forEach(settings::useAddress);
        } else {
            useSeed(config, chosen, reported, console);
        }
    }

    /** Updates the keys that describe the seed. An assumption never destroys what is known. */
    private static void useSeed(TomlFile config, Multiaddr node, Optional<ServiceDirectory> reported, Console console) {
        SeedSettings settings = new SeedSettings(config);
        if (reported.isEmpty() && settings.names(node)) {
            settings.useAddress(node);
            console.note("the stored settings of this seed stay as they are");
            return;
        }
        boolean list = node.has(MultiaddrProtocol.DNSADDR);
        ServiceDirectory services =
                list ? new ServiceDirectory(0, 0, 0, "", "") : reported.orElse(ServiceDirectory.ASSUMED);
        for (SharedKey kept : settings.useServices(node, services)) {
            console.note(
                    kept.key()
                            + " names another host and stays; to use the seed's server, remove that key and run this command again");
        }
        settings.useAddress(node);
        if (settings.values(SharedKey.RELAY_URL).isEmpty() && !list) {
            console.note("the seed has no mailbox server on its own port. Codes work if it runs 'starling up --relay',"
                    + " but not with 'starling seed --relay'; no public server is used");
        } else if (reported.isEmpty() && !list) {
            console.note("the seed's default ports are assumed");
        }
    }

    private Optional<ServiceDirectory> ask(Multiaddr node, Console console) {
        HostSettings settings = new HostSettings().as(IdentityUse.NONE);
        Duration limit = Objects.requireNonNullElse(timeout, SEED_TIMEOUT);
        try (HostSession session = HostSession.open(shell(), console, settings, CodeOptions.reaching(List.of(node)))) {
            Optional<ServiceDirectory> services = session.await("the seed", () -> {
                Connection connection = session.peer().connect(node, limit);
                responsive.add(node);
                try {
                    return Optional.of(ServiceDirectory.query(connection, limit));
                } catch (PeerException notAStarlingSeed) {
                    return Optional.empty();
                }
            });
            if (services.isEmpty()) {
                console.note(
                        "the peer at " + node
                                + " does not list its services. If it is not a Starling seed, remove relay-url and transit-helper from the file");
            }
            return services;
        } catch (PeerException e) {
            console.note(
                    "the seed does not respond (" + e.getMessage()
                            + "). Check the address and that it runs as 'starling seed --all', and then run this command again");
            return Optional.empty();
        }
    }

    private static void print(
            Console console,
            Identity identity,
            Path key,
            Path config,
            SeedSettings settings,
            boolean created,
            boolean verified,
            Optional<PublicServices> services) {
        List<String> reached = new ArrayList<>();
        services.filter(PublicServices::bootstrap).ifPresent(_ -> reached.add("network"));
        services.filter(PublicServices::mailbox).ifPresent(_ -> reached.add("mailbox"));
        List<String> bootstrap = settings.values(SharedKey.BOOTSTRAP);
        List<String> routers = settings.values(SharedKey.DELEGATED_ROUTER).stream()
                .map(UrlText::redact)
                .toList();
        console.result(
                () -> new InitializedEvent(
                        identity.peerId().toString(),
                        key.toString(),
                        config.toString(),
                        bootstrap,
                        created,
                        verified,
                        routers,
                        reached),
                () -> console.paint()
                                .strong((created ? "created the identity " : "kept the identity ") + identity.peerId())
                        + "\n  private key    " + TerminalText.inline(key.toString())
                        + "\n  configuration  " + TerminalText.inline(config.toString())
                        + "\n  bootstrap      " + TerminalText.inline(String.join(", ", bootstrap))
                        + (routers.isEmpty()
                                ? ""
                                : "\n  IPFS router    " + TerminalText.inline(String.join(", ", routers)))
                        + "\nnext, connect your own machines with 'starling fleet create NAME',"
                        + "\nor make a friend's machine known with 'starling pair NAME'");
    }

    record InitializedEvent(
            String peerId,
            String identity,
            String config,
            List<String> bootstrap,
            boolean created,
            boolean verified,
            List<String> delegatedRouters,
            List<String> reached)
            implements JsonEvent {}
}
