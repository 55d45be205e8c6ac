package dev.starling.cli.session;

import dev.starling.cli.address.UdpAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.internal.core.text.Texts;
import dev.starling.node.profile.IdentityUse;
import dev.starling.node.profile.RunningCommands;
import dev.starling.node.profile.SeedFolder;
import dev.starling.peer.PeerOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Stack;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of a Stream Relay Protocol peer: bootstrap peers, listen address and state. */
public final class SrpNetworkOptions {
    @Option(
            names = "--bootstrap",
            paramLabel = "ADDR",
            order = 10,
            parameterConsumer = AddressListConsumer.class,
            description =
                    "Peers through which to join the network, usually servers that run 'starling seed', as HOST:PORT or multiaddr, separated by spaces or commas; may be repeated.")
    List<UdpAddress> bootstrap = new ArrayList<>();

    @Option(
            names = "--listen",
            paramLabel = "ADDR",
            order = 11,
            converter = UdpAddress.Converter.class,
            description =
                    "UDP address to listen on; port 0 picks a free port. Default: 127.0.0.1:9001 for 'starling seed'. Other commands use 0.0.0.0:0, or 127.0.0.1:0 if all --bootstrap peers are on this machine.")
    @Nullable
    public UdpAddress listen;

    @Option(
            names = "--state",
            paramLabel = "DIR",
            order = 12,
            description =
                    "Folder that stores this peer's identity, known peers and cached packets across runs. Default: 'starling seed' has a folder for its port in your profile, and other commands store nothing.")
    @Nullable
    public Path state;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            order = 13,
            description =
                    "Private key file with this peer's identity (see 'starling key'); cannot be combined with --state.")
    @Nullable
    Path key;

    @Mixin
    final RouterOptions router = new RouterOptions();

    public SrpNetworkOptions() {}

    /** Validates the combination of options. */
    public void check(CliCommand command) {
        if (key != null && state != null) {
            throw command.usage(HostSettings.ONE_IDENTITY);
        }
    }

    /** Returns the option with which another peer reaches the same bootstrap peers. */
    public String bootstrapArguments() {
        return bootstrap.isEmpty()
                ? "--bootstrap ADDR"
                : bootstrap.stream()
                        .map(address -> TerminalText.word(address.text()))
                        .collect(Collectors.joining(" ", "--bootstrap ", ""));
    }

    /** Requires bootstrap peers, or a state folder with peers from an earlier run. */
    public void requireBootstrap(CliCommand command) {
        check(command);
        if (bootstrap.isEmpty() && state == null) {
            throw command.usage(
                    "missing option --bootstrap ADDR: specify a bootstrap peer, such as the address of a seed");
        }
    }

    /**
     * Removes and returns the last of several addresses. In {@code --bootstrap A B} without a message, B must be the
     * message.
     */
    @Nullable
    public String lastAddressMeantAsText() {
        return bootstrap.size() < 2 ? null : bootstrap.removeLast().text();
    }

    /** Returns the error message for a peer that did not become ready in time. */
    public String noAnswer(Duration time) {
        String asked = bootstrap.isEmpty()
                ? "No peer known from " + state
                : String.join(", ", bootstrap.stream().map(UdpAddress::toString).toList());
        return asked + (bootstrap.isEmpty() ? " answered" : ": no answer") + " within " + Durations.text(time)
                + (bootstrap.stream()
                                .anyMatch(address -> address.known() != null
                                        && !address.known().ip().v4())
                        ? ". Groups need IPv4, so give the peer's IPv4 address."
                        : ". Check that a peer runs there, and that no firewall blocks UDP.");
    }

    /**
     * Consumes the value of {@code --bootstrap}: one argument, and the following ones as long as they are addresses.
     * picocli's default would also consume the text to publish.
     */
    static final class AddressListConsumer implements IParameterConsumer {
        AddressListConsumer() {}

        @Override
        @SuppressWarnings("JdkObsolete") // picocli's signature.
        public void consumeParameters(Stack<String> arguments, ArgSpec argument, CommandSpec command) {
            if (arguments.isEmpty()) {
                throw new ParameterException(command.commandLine(), "--bootstrap needs an address: --bootstrap ADDR");
            }
            List<UdpAddress> all = new ArrayList<>();
            List<UdpAddress> before = argument.getValue();
            if (before != null) {
                all.addAll(before);
            }
            all.addAll(split(arguments.pop(), command));
            while (!arguments.isEmpty() && areAddresses(arguments.peek())) {
                all.addAll(split(arguments.pop(), command));
            }
            argument.setValue(all);
        }

        private static boolean areAddresses(String text) {
            return parts(text).stream().allMatch(UdpAddress::isAddress);
        }

        /** Splits an argument, which may hold several addresses from a script's variable. */
        private static List<String> parts(String text) {
            String bare = Texts.stripped(text);
            return bare.isEmpty() ? List.of(text) : List.of(bare.split("[\\s,]+", -1));
        }

        private static List<UdpAddress> split(String text, CommandSpec command) {
            List<UdpAddress> addresses = new ArrayList<>();
            for (String part : parts(text)) {
                try {
                    addresses.add(UdpAddress.parseSeed(part));
                } catch (dev.starling.peer.PeerException e) {
                    throw new ParameterException(command.commandLine(), "--bootstrap: " + e.getMessage(), e);
                }
            }
            return addresses;
        }
    }

    /** Opens the peer of a group, with further options. */
    public HostSession openMember(Shell shell, Console console, Consumer<PeerOptions> more) {
        String address = listenAddress(shell.worlds()).toString();
        Consumer<PeerOptions> own = peerOptions(shell, console)
                .andThen(options -> options.listen(address))
                .andThen(more);
        // Two peers of a group cannot share an identity.
        RunningCommands claim = key == null && state == null ? ProfileIdentity.claim(shell, console, "group") : null;
        Identity identity = claim == null ? null : ProfileIdentity.stored(shell).orElse(null);
        return new HostSession.Builder(shell, console, settings(identity))
                .holding(claim)
                .openWith((world, chosen, common, _) -> world.peer(chosen, common.andThen(own)));
    }

    /**
     * Opens the peer of a seed.
     *
     * @param folder the folder that replaces that of {@code --state}, which the caller must close after the session
     */
    public HostSession openSeed(
            Shell shell, Console console, @Nullable SeedFolder folder, HostSession.PeerFactory factory) {
        Consumer<PeerOptions> own = peerOptions(shell, console).andThen(options -> {
            if (folder != null) {
                options.store(folder.store());
            }
        });
        // Two seeds cannot share an identity.
        boolean hasIdentity = key != null || state != null || (folder != null && folder.hasIdentity());
        RunningCommands claim = hasIdentity ? null : ProfileIdentity.claim(shell, console, "seed");
        try {
            Identity identity = ProfileIdentity.ofSeed(shell, console, folder, key, claim != null)
                    .orElse(null);
            return new HostSession.Builder(shell, console, settings(identity))
                    .server()
                    .holding(claim)
                    .openWith((world, chosen, common, stop) -> factory.open(world, chosen, common.andThen(own), stop));
        } catch (RuntimeException e) {
            try (claim) {
                throw e;
            }
        }
    }

    private HostSettings settings(@Nullable Identity identity) {
        HostSettings settings = new HostSettings().as(IdentityUse.NONE);
        settings.state = state;
        settings.key = key;
        settings.identity = identity;
        return settings;
    }

    private Consumer<PeerOptions> peerOptions(Shell shell, Console console) {
        List<String> peers = bootstrap.stream()
                .map(address ->
                        Multiaddr.of(address.endpoint(shell.worlds()), "udp").toString())
                .toList();
        return options -> options.bootstrap(peers).mapPorts(router.mapPorts).onPortMapping(console::note);
    }

    /** Returns the address to bind. By default, it is on loopback or on IPv6 if all bootstrap peers are. */
    private Endpoint listenAddress(CommandEnvironment worlds) {
        if (listen != null) {
            return listen.endpoint(worlds);
        }
        List<IpAddress> peers =
                bootstrap.stream().map(address -> address.endpoint(worlds).ip()).toList();
        boolean local = !peers.isEmpty() && peers.stream().allMatch(IpAddress::isLoopback);
        boolean ipv6 = !peers.isEmpty() && peers.stream().noneMatch(IpAddress::v4);
        return Endpoint.parse(ipv6 ? (local ? "[::1]:0" : "[::]:0") : (local ? "127.0.0.1:0" : "0.0.0.0:0"));
    }
}
