package dev.starling.cli.topic;

import dev.starling.cli.address.TurnServerAddress;
import dev.starling.cli.address.UdpAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.SecretFile;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.turn.TurnUsers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
                            + " stun:HOST:PORT or turn:NAME:PASSWORD@HOST:PORT; may be repeated.")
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

    /** Filled in by picocli. */
    public IceServers() {}

    /** Reads the secret and validates the servers. */
    public void check(CliCommand command) {
        secret = secretFile == null ? null : SecretFile.read(secretFile, command);
        boolean usesSecret = false;
        for (String server : servers) {
            try {
                usesSecret |= fields(server, 0).containsKey("credential") && !server.contains("@");
            } catch (TypeConversionException | IllegalArgumentException wrong) {
                throw command.usage("--ice must be stun:HOST:PORT, turn:NAME:PASSWORD@HOST:PORT, or turn:HOST:PORT with"
                        + " --turn-secret-file; not \"" + server + "\"");
            }
        }
        if (secret != null && !usesSecret) {
            throw command.usage("--turn-secret-file requires --ice turn:HOST:PORT, which names the server that the"
                    + " secret belongs to");
        }
    }

    /** Returns the servers as {@code RTCIceServer} objects. */
    public List<Map<String, Object>> current() {
        long endS = System.currentTimeMillis() / 1000 + VALID_S;
        return servers.stream().map(server -> fields(server, endS)).toList();
    }

    private Map<String, Object> fields(String server, long endS) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (server.startsWith(STUN)) {
            fields.put("urls", STUN + UdpAddress.parse(server.substring(STUN.length())));
        } else if (server.startsWith(TURN) && server.contains("@")) {
            TurnServerAddress turn = new TurnServerAddress.Converter().convert(server);
            fields.put("urls", TURN + turn.at());
            fields.put("username", turn.user());
            fields.put("credential", turn.password());
        } else if (server.startsWith(TURN) && secret != null) {
            String user = endS + ":" + USER;
            fields.put("urls", TURN + UdpAddress.parse(server.substring(TURN.length())));
            fields.put("username", user);
            fields.put("credential", TurnUsers.password(user, secret));
        } else {
            throw new IllegalArgumentException(server);
        }
        return fields;
    }
}
