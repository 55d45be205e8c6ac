package dev.starling.cli.topic;

import dev.starling.cli.address.TurnServerAddress;
import dev.starling.cli.address.UdpAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.SecretFile;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.config.TurnCredentials;
import dev.starling.core.Endpoint;
import dev.starling.internal.host.bootstrap.SeedTurnUser;
import dev.starling.internal.nat.turn.TurnUsers;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The STUN and TURN servers that browsers are offered for WebRTC. */
public final class IceServers {
    private static final String STUN = "stun:";
    private static final String TURN = "turn:";
    private static final String USER = "starling";
    private static final long VALID_S = 24 * 60 * 60;

    @Option(
            names = "--ice",
            paramLabel = "URL",
            order = 5,
            description =
                    "STUN or TURN server (such as a 'starling seed --turn') to offer to WebRTC clients at /-/ice.json:"
                            + " stun:HOST:PORT, turn:NAME:PASSWORD@HOST:PORT, or turn:HOST:PORT for that of your seed; may be repeated.")
    private List<String> servers = new ArrayList<>();

    @OptionTraits(OptionTrait.RESTRICTS_ACCESS)
    @Option(
            names = "--turn-secret-file",
            paramLabel = "FILE",
            order = 6,
            description = "File with the shared secret of the server in --ice turn:HOST:PORT. Each client"
                    + " gets credentials that are valid for a day.")
    private @Nullable Path secretFile;

    private @Nullable String secret;
    /** The source of credentials for each TURN URL that has none. */
    private final Map<String, Supplier<Optional<TurnCredentials>>> issued = new ConcurrentHashMap<>();

    private volatile List<String> urls = List.of();

    /** Filled in by picocli. */
    public IceServers() {}

    /** Reads the secret and validates the servers. */
    public void check(CliCommand command) {
        secret = secretFile == null ? null : SecretFile.read(secretFile, command);
        boolean usesSecret = false;
        for (String server : servers) {
            try {
                boolean needsUser = needsUser(server);
                if (needsUser && secret == null && !TurnServerAddress.hasSeed(command)) {
                    throw new IllegalArgumentException(server);
                }
                usesSecret |= needsUser;
            } catch (TypeConversionException | IllegalArgumentException wrong) {
                throw command.usage("--ice must be stun:HOST:PORT, turn:NAME:PASSWORD@HOST:PORT, or turn:HOST:PORT with"
                        + " --turn-secret-file or --bootstrap; not \"" + server + "\"");
            }
        }
        if (secret != null && !usesSecret) {
            throw command.usage("--turn-secret-file requires --ice turn:HOST:PORT, which names the server that the"
                    + " secret belongs to");
        }
    }

    /** Validates a URL, and returns whether it is that of a TURN server without credentials. */
    private static boolean needsUser(String url) {
        if (url.startsWith(TURN)) {
            return !new TurnServerAddress.Converter().convert(url).hasUser();
        }
        if (!url.startsWith(STUN) || !UdpAddress.isAddress(url.substring(STUN.length()))) {
            throw new IllegalArgumentException(url);
        }
        return false;
    }

    /** Starts to offer the servers of the option. The peer asks its seed for the credentials that neither a URL nor the secret provides. */
    void start(CliCommand command, Peer peer) {
        String shared = secret;
        for (String url : servers) {
            if (shared != null && needsUser(url)) {
                issued.put(
                        url,
                        () -> Optional.of(TurnUsers.issue(USER, System.currentTimeMillis() / 1000 + VALID_S, shared)));
            }
            add(command, peer, url);
        }
    }

    /** Offers one more server, such as that of a seed. */
    synchronized void add(CliCommand command, Peer peer, String url) {
        if (needsUser(url) && !issued.containsKey(url)) {
            SeedTurnUser user = new SeedTurnUser(endpoint(command, url));
            ProtocolHost.of(peer).add(user);
            issued.put(url, user::current);
        }
        urls = Stream.concat(urls.stream(), Stream.of(url)).distinct().toList();
    }

    private static Endpoint endpoint(CliCommand command, String url) {
        return new TurnServerAddress.Converter()
                .convert(url)
                .at()
                .endpoint(command.shell().worlds());
    }

    List<String> urls() {
        return urls;
    }

    /** Returns the source of credentials for the TURN server at an address. */
    Supplier<Optional<TurnCredentials>> credentialsAt(CliCommand command, Endpoint server) {
        return issued.entrySet().stream()
                .filter(one -> endpoint(command, one.getKey()).equals(server))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(Optional::empty);
    }

    /** Returns the servers as {@code RTCIceServer} objects. A TURN server is only a STUN server until it has credentials. */
    public List<Map<String, Object>> current() {
        return urls.stream().map(this::fields).toList();
    }

    private Map<String, Object> fields(String url) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (url.startsWith(STUN)) {
            fields.put("urls", STUN + UdpAddress.parse(url.substring(STUN.length())));
            return fields;
        }
        TurnServerAddress turn = new TurnServerAddress.Converter().convert(url);
        Optional<TurnCredentials> credentials = turn.hasUser()
                ? Optional.of(new TurnCredentials(turn.user(), turn.password()))
                : Objects.requireNonNull(issued.get(url)).get();
        fields.put("urls", (credentials.isPresent() ? TURN : STUN) + turn.at());
        credentials.ifPresent(now -> {
            fields.put("username", now.user());
            fields.put("credential", now.password());
        });
        return fields;
    }
}
