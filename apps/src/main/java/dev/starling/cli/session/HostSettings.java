package dev.starling.cli.session;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.Durations;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that the libp2p commands share. */
public final class HostSettings {
    private static final List<String> KNOWN = List.of("noise", "tls");

    @Option(
            names = "--security",
            paramLabel = "LIST",
            split = ",",
            order = 30,
            description =
                    "Security protocols in order of preference: noise, tls or both. Default: noise,tls; for bulk transfers tls,noise.")
    public List<String> security = KNOWN;

    @Option(
            names = "--state",
            paramLabel = "DIR",
            order = 31,
            description =
                    "Folder that stores this peer's identity and known peers. Default: none, so each run has a new identity.")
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
                    "Time to wait for a connection or a response, e.g. 500ms or 30s. Default: 10s; 1m for DHT lookups.")
    public Duration timeout = Duration.ofSeconds(10);

    @Option(
            names = "--trust",
            paramLabel = "FILE",
            order = 33,
            description = "Additional certificates (PEM) to trust when dialing /tls/ws addresses.")
    @Nullable
    public Path trust;

    /** The identity to use instead of a new one, or null. */
    @Nullable
    Identity identity;

    public HostSettings() {}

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

    /** Returns the state folder, or null. */
    public @Nullable Path state() {
        return state;
    }

    /** Returns whether a key file was given. */
    public boolean hasKey() {
        return key != null;
    }

    /** Returns the peer id of the key file, if one was given. */
    public Optional<PeerId> ofKey(CommandEnvironment worlds) {
        return Optional.ofNullable(key)
                .map(file -> worlds.keys().read(file, false).peerId());
    }

    public Duration timeout() {
        return timeout;
    }

    /** Requires the address here, because picocli would report only a missing argument and hide other errors. */
    static Multiaddr required(@Nullable Multiaddr address, CliCommand command) {
        if (address == null) {
            throw command.usage("missing argument PEER: specify the host's multiaddr, such as /ip4/192.0.2.7/tcp/4001");
        }
        return address;
    }

    /** Validates the options' values and combinations. */
    public void check(CliCommand command) {
        if (key != null && state != null) {
            throw command.usage(CommandEnvironment.ONE_IDENTITY);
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
