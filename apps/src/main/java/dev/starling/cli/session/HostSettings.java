package dev.starling.cli.session;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.Worlds;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What the libp2p commands have in common. */
public final class HostSettings {
    private static final List<String> KNOWN = List.of("noise", "tls");

    @Option(
            names = "--security",
            paramLabel = "LIST",
            split = ",",
            order = 30,
            description = "How connections are secured, preferred first: noise, tls or both. Default: noise,tls; for"
                    + " files tls,noise.")
    public List<String> security = KNOWN;

    @Option(
            names = "--state",
            paramLabel = "DIR",
            order = 31,
            description =
                    "Folder that keeps this peer's identity and the peers it has met. Without it each run begins anew.")
    @Nullable
    Path state;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            order = 31,
            description = "This peer's identity: a key of any format that 'starling key' knows, in place of --state's.")
    @Nullable
    Path key;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            order = 32,
            converter = Durations.class,
            description =
                    "How long to wait for a connection or an answer, e.g. 500ms or 30s. Default: 10s; 1m where a whole network"
                            + " is asked.")
    public Duration timeout = Duration.ofSeconds(10);

    @Option(
            names = "--trust",
            paramLabel = "FILE",
            order = 33,
            description = "Certificates (PEM) to trust beside the usual ones when dialing /tls/ws.")
    @Nullable
    public Path trust;

    /** In place of a new identity. */
    @Nullable
    Identity identity;

    public HostSettings() {}

    /** Has the peer be this one; for a command that names neither a key nor a state folder. */
    public void identity(@Nullable Identity value) {
        identity = value;
    }

    /** For commands that move much, which costs TLS with AES half of what it costs Noise with ChaCha20. */
    public static HostSettings forBulk() {
        HostSettings settings = new HostSettings();
        settings.security = KNOWN.reversed();
        return settings;
    }

    /** Where identity and acquaintances are kept; null for nowhere. */
    public @Nullable Path state() {
        return state;
    }

    /** Whether a file with a key is named. */
    public boolean hasKey() {
        return key != null;
    }

    /** Whose key the file has that is named; empty where none is. */
    public Optional<PeerId> ofKey(Worlds worlds) {
        return Optional.ofNullable(key)
                .map(file -> worlds.keys().read(file, false).peerId());
    }

    public Duration timeout() {
        return timeout;
    }

    /** The host to connect to; asked for here, since picocli would speak of nothing else while it is missing. */
    static Multiaddr required(@Nullable Multiaddr address, CliCommand command) {
        if (address == null) {
            throw command.usage("which host? Say its MULTIADDR, such as /ip4/192.0.2.7/tcp/4001");
        }
        return address;
    }

    /** Refuses what picocli cannot know to be wrong. */
    public void check(CliCommand command) {
        if (key != null && state != null) {
            throw command.usage(Worlds.ONE_IDENTITY);
        }
        if (security.isEmpty() || security.stream().distinct().count() != security.size()) {
            throw command.usage("--security names each of noise, tls at most once, and one at least: "
                    + String.join(",", security));
        }
        for (String name : security) {
            if (!KNOWN.contains(name)) {
                throw command.usage("--security: there is no \"" + name + "\"; say noise, tls or noise,tls");
            }
        }
    }
}
