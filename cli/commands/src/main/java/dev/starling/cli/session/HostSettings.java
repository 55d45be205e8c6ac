package dev.starling.cli.session;

import dev.starling.cli.address.PeerAddressConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.Shell;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.host.listen.DualStack;
import dev.starling.internal.host.listen.OptionalListeners;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.internal.store.state.KeyFile;
import dev.starling.node.profile.IdentityUse;
import dev.starling.peer.PeerOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that the libp2p commands share. */
public final class HostSettings {
    public static final String ONE_IDENTITY =
            "--key and --state both name an identity: leave out one, or put the key into the folder as its"
                    + " file \"identity\"";

    private static final List<String> KNOWN = List.of("noise", "tls");
    private static final Duration LOOKUP_TIMEOUT = Duration.ofMinutes(1);

    @Option(
            names = "--security",
            paramLabel = "LIST",
            split = ",",
            order = 30,
            description =
                    "Encryption protocols to offer, preferred first. Default: tls,noise for send, get, perf and the tunnels; noise,tls for all other commands.")
    public List<String> security = KNOWN;

    @Option(
            names = "--state",
            paramLabel = "DIR",
            order = 31,
            description =
                    "Folder that keeps this peer's private key and known peers between runs. Without it, the key from 'starling init' or a temporary key is used.")
    @Nullable
    Path state;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            order = 31,
            description =
                    "Private key file with this peer's identity (see 'starling key'); cannot be combined with --state.")
    @Nullable
    Path key;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            order = 32,
            converter = Durations.class,
            description =
                    "Time to wait for a connection or a response, e.g. 500ms or 30s. Default: 10s, but 1m for a lookup in the DHT.")
    public Duration timeout = Duration.ofSeconds(10);

    @Option(
            names = "--trust",
            paramLabel = "FILE",
            order = 33,
            description = "PEM file with extra certificates to trust for secure WebSocket connections.")
    @Nullable
    public Path trust;

    /** The identity to use instead of a new one, or null. */
    @Nullable
    Identity identity;

    private IdentityUse use = IdentityUse.MEMBER;
    private String commandName = "starling";
    private List<Multiaddr> bootstrap = List.of();
    private List<Multiaddr> targets = List.of();
    private boolean hasListenAddress;
    private boolean hasTimeout;

    public HostSettings() {}

    /** Sets how the command uses the identity of {@code starling init}. The default is {@link IdentityUse#MEMBER}. */
    public HostSettings as(IdentityUse value) {
        use = value;
        return this;
    }

    /** Returns a copy, for a further host of the same command. */
    HostSettings copy() {
        HostSettings copy = new HostSettings();
        copy.security = security;
        copy.state = state;
        copy.key = key;
        copy.timeout = timeout;
        copy.trust = trust;
        copy.identity = identity;
        copy.use = use;
        copy.commandName = commandName;
        copy.bootstrap = bootstrap;
        copy.targets = targets;
        copy.hasListenAddress = hasListenAddress;
        copy.hasTimeout = hasTimeout;
        return copy;
    }

    IdentityUse use() {
        return use;
    }

    String commandName() {
        return commandName;
    }

    boolean hasListenAddress() {
        return hasListenAddress;
    }

    /** Names the peers that the command will dial, if they are not just the values of {@code --bootstrap}. */
    public void dials(List<Multiaddr> bootstrapPeers, List<Multiaddr> others) {
        bootstrap = bootstrapPeers;
        targets = others;
    }

    List<Multiaddr> bootstrap() {
        return bootstrap;
    }

    List<Multiaddr> dialed() {
        return Stream.concat(bootstrap.stream(), targets.stream()).toList();
    }

    /** Returns the time limit for reaching a peer, which is longer if that may need a lookup in the public DHT. */
    public Duration connectTimeout() {
        return targets.stream().anyMatch(PeerAddressConverter::isId) ? joinTimeout() : timeout;
    }

    /** Returns the time limit for joining the network, which is longer if its nodes are listed in the DNS. */
    public Duration joinTimeout() {
        boolean listed = bootstrap.stream().anyMatch(address -> address.has(MultiaddrProtocol.DNSADDR));
        return listed && !hasTimeout ? LOOKUP_TIMEOUT : timeout;
    }

    /** Returns the identity of {@code --key}, which the host then does not use itself. */
    public Optional<Identity> takeKey() {
        Optional<Identity> taken = Optional.ofNullable(key).map(file -> KeyFile.read(file, false));
        key = null;
        return taken;
    }

    /** Sets the identity for a command that has neither a key file nor a state folder. */
    public void identity(@Nullable Identity value) {
        identity = value;
    }

    /** Returns settings for bulk transfers, which prefer TLS: its AES costs half as much as Noise's ChaCha20. */
    public static HostSettings forBulk() {
        HostSettings settings = new HostSettings();
        settings.security = KNOWN.reversed();
        return settings;
    }

    /** Listens on free QUIC ports, which traversal of symmetric NATs needs, or prints why that is impossible. */
    public static void listenOnQuic(PeerOptions options, Console console) {
        PeerSettings.of(options).listenIfPossible(OptionalListeners.quicOn(DualStack.ALL_INTERFACES), console::note);
    }

    /** Returns the state folder, or null. */
    public @Nullable Path state() {
        return state;
    }

    /** Returns whether a key file was given. */
    public boolean hasKey() {
        return key != null;
    }

    /** Returns the peer id of the key file, or else of the profile unless there is a state folder. */
    public Optional<PeerId> lastingId(Shell shell) {
        return Optional.ofNullable(key)
                .map(file -> KeyFile.read(file, false))
                .or(() -> state == null ? ProfileIdentity.stored(shell) : Optional.empty())
                .map(Identity::peerId);
    }

    public Duration timeout() {
        return timeout;
    }

    /** Returns the timeout if the user has set it, for operations that have a default of their own. */
    public Optional<Duration> explicitTimeout() {
        return hasTimeout ? Optional.of(timeout) : Optional.empty();
    }

    /** Notes the command's other options that concern the host. */
    public void describe(CliCommand command) {
        commandName = command.fullName();
        bootstrap = command.valuesOf("--bootstrap", Multiaddr.class);
        hasListenAddress = command.given().contains("--listen");
        hasTimeout = command.given().contains("--timeout");
    }

    /** Calls {@link #describe}, and validates the options' values and combinations. */
    public void check(CliCommand command) {
        describe(command);
        if (state != null && Files.isRegularFile(state)) {
            throw new CommandFailed("--state must be a folder, but " + state + " is a file; for a key file, use --key");
        }
        if (key != null && state != null) {
            throw command.usage(ONE_IDENTITY);
        }
        if (security.isEmpty() || security.stream().distinct().count() != security.size()) {
            throw command.usage(
                    "--security must list noise, tls or both, without repetition: " + String.join(",", security));
        }
        for (String name : security) {
            if (!KNOWN.contains(name)) {
                throw command.usage("--security: unknown protocol \"" + name + "\"; use noise, tls or noise,tls");
            }
        }
    }
}
