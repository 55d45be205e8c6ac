package dev.starling.cli.identity;

import dev.starling.cli.address.JoinAddresses.Scope;
import dev.starling.cli.address.StreamAddressConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.profile.Configuration;
import dev.starling.cli.profile.ServiceDirectory;
import dev.starling.cli.profile.Setting;
import dev.starling.cli.profile.SharedKey;
import dev.starling.cli.profile.TomlFile;
import dev.starling.cli.profile.UserFolders;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.IdentityUse;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.identity.Identity;
import dev.starling.identity.KeyFormat;
import dev.starling.net.disk.StagedFile;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling init}. */
@Command(
        header = "Create this user's lasting identity and configuration file.",
        description = {
            "Afterwards, commands use both without flags. With SEED, they meet other peers at that 'starling seed --all' and"
                    + " use its other services. Without it, they use the public IPFS network. Running it again keeps the"
                    + " identity and your own settings, and SEED replaces the earlier one.",
            "",
            "With --json one line {\"event\":\"initialized\",\"peerId\",\"identity\",\"config\",\"bootstrap\",\"created\"}."
        },
        footer = {"  starling init", "  starling init seed.example.org:9001"})
public final class InitCommand extends CliCommand {
    private static final String TEMPLATE = """
            # Starling's configuration. 'starling config' shows the values in use and their origins.
            # Keys above the first table apply to all commands. A table such as [chat] sets options of one command.
            # A table such as [expose.ssh], with the keys target and allow, declares a tunnel.

            """;

    @Parameters(
            arity = "0..1",
            paramLabel = "SEED",
            converter = StreamAddressConverter.class,
            description =
                    "Address of your own server that runs 'starling seed --all', as HOST:PORT or multiaddr. Without it, peers find each other in the public IPFS network.")
    private @Nullable Multiaddr seed;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            order = 10,
            converter = Durations.class,
            description =
                    "Time to wait for the server SEED to report which services it offers, e.g. 500ms or 30s. Default: 5s.")
    private Duration timeout = Duration.ofSeconds(5);

    public InitCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        UserFolders folders = UserFolders.required(shell().environment());
        Path file = namedConfigurationFile().orElse(folders.configFile());
        boolean created = !folders.hasIdentity();
        Identity identity = identity(folders);
        TomlFile config = TomlFile.readOr(file, TEMPLATE);
        Multiaddr node = seed;
        if (node != null || !Files.exists(file)) {
            if (node == null) {
                config.set(SharedKey.BOOTSTRAP.key(), List.of(Configuration.PUBLIC_NETWORK));
            } else {
                useSeed(config, node, console);
            }
            UserFolders.create(file.toAbsolutePath().resolve("..").normalize());
            config.write(StagedFile.Access.DEFAULT);
        }
        List<String> bootstrap = config.settings().stream()
                .filter(setting -> setting.path().equals(List.of(SharedKey.BOOTSTRAP.key())))
                .map(Setting::values)
                .findFirst()
                .orElse(List.of());
        print(console, identity, folders.identityFile(), file, bootstrap, created);
        if (bootstrap.contains(Configuration.PUBLIC_NETWORK)) {
            console.note(
                    List.of(
                            "commands will use the public IPFS network to find peers and to start hole punching.",
                            "Its nodes learn your peer id, your IP addresses, when you are online, the names of your tunnels,"
                                    + " and whom you look for, but no content.",
                            "Its relays carry only 2 minutes and 128 KiB, so you need a direct path. 'send' and 'pair' use"
                                    + " magic-wormhole's public servers.",
                            "To avoid all this, run 'starling seed --all' on a public machine, and 'starling init HOST:9001' here."));
        }
        return ExitCode.DONE;
    }

    private Identity identity(UserFolders folders) {
        if (!folders.hasIdentity()) {
            UserFolders.create(folders.data());
            Identity identity = Identity.generate(new SecureRandom());
            shell().worlds().keys().write(folders.identityFile(), identity, KeyFormat.IDENTITY, /* replace= */ false);
        }
        return shell().worlds().keys().read(folders.identityFile(), false);
    }

    /** Replaces the keys that describe the seed. */
    private void useSeed(TomlFile config, Multiaddr node, Console console) {
        boolean list = node.has(MultiaddrProtocol.DNSADDR);
        ServiceDirectory services = list ? new ServiceDirectory(0, 0, 0, "", "") : ask(node, console);
        String name = node.components().getFirst().text();
        String host = name.contains(":") ? "[" + name + "]" : name;
        String stun = host + ":" + services.stunPort();
        String turn = services.turnUser() + ":" + services.turnPassword() + "@" + stun;
        boolean hasTurn = services.stunPort() != 0 && !services.turnUser().isEmpty();
        List<String> ice = new ArrayList<>(List.of("stun:" + stun));
        if (hasTurn) {
            ice.add("turn:" + turn);
        }
        config.set(SharedKey.BOOTSTRAP.key(), List.of(node.toString()));
        setIf(
                config,
                SharedKey.RELAY_URL,
                services.mailboxPort() != 0,
                "ws://" + host + ":" + services.mailboxPort() + "/v1");
        setIf(
                config,
                SharedKey.TRANSIT_HELPER,
                services.transitPort() != 0,
                "tcp:" + host + ":" + services.transitPort());
        setIf(config, SharedKey.ICE, services.stunPort() != 0, ice);
        setIf(config, SharedKey.TURN, hasTurn, turn);
        setIf(config, SharedKey.PRIVATE, Scope.of(node) != Scope.INTERNET, true);
        if (services.mailboxPort() == 0) {
            console.note("the seed has no mailbox server, so 'send' and 'pair' use magic-wormhole's public one");
        }
    }

    private static void setIf(TomlFile config, SharedKey key, boolean wanted, Object value) {
        if (wanted) {
            config.set(key.key(), value);
        } else {
            config.remove(key.key());
        }
    }

    private ServiceDirectory ask(Multiaddr node, Console console) {
        HostSettings settings = new HostSettings().as(IdentityUse.NONE);
        try (HostSession session = HostSession.open(shell(), console, settings, options -> {})) {
            Optional<ServiceDirectory> services = session.await("the seed", () -> {
                Connection connection = session.peer().connect(node, timeout);
                try {
                    return Optional.of(ServiceDirectory.query(connection, timeout));
                } catch (PeerException notAStarlingSeed) {
                    return Optional.empty();
                }
            });
            if (services.isEmpty()) {
                console.note("the peer at " + node + " does not list its services; the default ports of a seed are"
                        + " assumed. If it is not a Starling seed, remove relay-url and transit-helper from the file");
            }
            return services.orElse(ServiceDirectory.ASSUMED);
        } catch (PeerException e) {
            console.note("the seed does not respond (" + e.getMessage() + "); its default ports are assumed. Check the"
                    + " address and that it runs with --all, and then run this command again");
            return ServiceDirectory.ASSUMED;
        }
    }

    private static void print(
            Console console, Identity identity, Path key, Path config, List<String> bootstrap, boolean created) {
        console.result(
                () -> JsonLine.event("initialized")
                        .with("peerId", identity.peerId().toString())
                        .with("identity", key.toString())
                        .with("config", config.toString())
                        .with("bootstrap", bootstrap)
                        .with("created", created),
                () -> console.paint()
                                .strong((created ? "created the identity " : "kept the identity ") + identity.peerId())
                        + "\n  private key    " + TerminalText.inline(key.toString())
                        + "\n  configuration  " + TerminalText.inline(config.toString())
                        + "\n  bootstrap      " + TerminalText.inline(String.join(", ", bootstrap))
                        + "\nnext, make another machine known with 'starling pair NAME', or show your ticket with"
                        + " 'starling id'");
    }
}
