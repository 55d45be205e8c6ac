package dev.starling.cli.session;

import dev.starling.cli.address.TurnServerAddress;
import dev.starling.cli.address.UdpAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.config.TurnCredentials;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.bootstrap.SeedTurnUser;
import dev.starling.internal.host.listen.DualStack;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.webrtc.WebRtc;
import dev.starling.webrtc.WebRtcOptions;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.TypeConversionException;

/**
 * Adds WebRTC to the peers of commands. This is apart from the option classes, because picocli's reflection would load
 * the types in their methods for every command.
 */
public final class WebRtcSupport {
    private static final String STUN = "stun:";
    private static final String TURN = "turn:";
    private static final String SIGNALLING = "/webrtc-signaling/0.0.1";

    private WebRtcSupport() {}

    /** Resolves the servers of {@code --webrtc}, and returns what adds the transports to a peer. */
    static Consumer<PeerOptions> transports(CliCommand command, List<String> urls, boolean trustCandidates) {
        // This call reports a usage error before any peer opens.
        servers(command, "--webrtc", urls, server -> fromSeed(command, "--webrtc", server, new HashMap<>()));
        return options -> {
            // A process may open several peers, and each needs credentials of its own.
            Map<Endpoint, SeedTurnUser> own = new LinkedHashMap<>();
            Consumer<WebRtcOptions> chosen =
                    servers(command, "--webrtc", urls, server -> fromSeed(command, "--webrtc", server, own));
            own.values().forEach(options::protocol);
            enable(options, chosen.andThen(more -> more.trustCandidates(trustCandidates)));
        };
    }

    private static Supplier<Optional<TurnCredentials>> fromSeed(
            CliCommand command, String option, Endpoint server, Map<Endpoint, SeedTurnUser> seeds) {
        if (!TurnServerAddress.hasSeed(command)) {
            throw command.usage(option + " takes turn:HOST:PORT only with --bootstrap, whose seed then issues the"
                    + " credentials; for another server, write turn:NAME:PASSWORD@HOST:PORT");
        }
        return seeds.computeIfAbsent(server, SeedTurnUser::new)::current;
    }

    /**
     * Returns a factory for plain connections that uses the servers of {@code --ice}.
     *
     * @param credentials provides the credentials of each TURN server whose URL has none
     */
    public static WebRtc open(
            CliCommand command,
            Peer peer,
            List<String> urls,
            Function<Endpoint, Supplier<Optional<TurnCredentials>>> credentials,
            boolean trustCandidates) {
        return WebRtc.open(
                peer,
                servers(command, "--ice", urls, credentials).andThen(more -> more.trustCandidates(trustCandidates)));
    }

    /** Resolves the URLs of STUN and TURN servers, and returns what adds them to the options. */
    private static Consumer<WebRtcOptions> servers(
            CliCommand command,
            String option,
            List<String> urls,
            Function<Endpoint, Supplier<Optional<TurnCredentials>>> issued) {
        CommandEnvironment worlds = command.shell().worlds();
        Consumer<WebRtcOptions> all = options -> bindBothFamilies(worlds, options);
        for (String url : urls) {
            try {
                if (url.startsWith(STUN)) {
                    Endpoint server =
                            UdpAddress.parse(url.substring(STUN.length())).endpoint(worlds);
                    all = all.andThen(options -> options.stun(server.toString()));
                } else if (url.startsWith(TURN)) {
                    TurnServerAddress turn = new TurnServerAddress.Converter().convert(url);
                    Endpoint server = turn.at().endpoint(worlds);
                    Supplier<Optional<TurnCredentials>> credentials = turn.hasUser()
                            ? () -> Optional.of(new TurnCredentials(turn.user(), turn.password()))
                            : issued.apply(server);
                    all = all.andThen(options -> options.turn(server.toString(), credentials));
                } else if (!url.isEmpty()) {
                    throw new IllegalArgumentException(url);
                }
            } catch (TypeConversionException | IllegalArgumentException invalid) {
                throw command.usage(option + " takes stun:HOST:PORT or turn:NAME:PASSWORD@HOST:PORT, not \""
                        + url.replaceFirst("(?s):.*@", ":***@") + "\"");
            }
        }
        return all;
    }

    private static void bindBothFamilies(CommandEnvironment worlds, WebRtcOptions options) {
        if (DualStack.hasIpv6Network(worlds.ownAddresses())) {
            options.bind(DualStack.ANY_IPV6.toString());
        }
    }

    /** Adds the WebRTC transports to a peer. */
    private static void enable(PeerOptions options, Consumer<? super WebRtcOptions> settings) {
        options.protocol(WebRtc.transports(settings));
    }

    /** Adds the transports if the peer listens on, or is about to dial, a WebRTC address and does not have them yet. */
    static void enableIfAddressed(CommandEnvironment worlds, PeerOptions options, List<Multiaddr> dialed) {
        for (List<Multiaddr> addresses : List.of(
                PeerSettings.of(options).libp2pListenAddresses(),
                PeerSettings.of(options).libp2pBootstrap(),
                dialed)) {
            for (Multiaddr address : addresses) {
                if ((address.has(MultiaddrProtocol.WEBRTC_DIRECT) || address.has(MultiaddrProtocol.WEBRTC))
                        && !isEnabled(options)) {
                    enable(options, settings -> bindBothFamilies(worlds, settings));
                }
            }
        }
    }

    private static boolean isEnabled(PeerOptions options) {
        return PeerSettings.of(options).protocols().stream()
                .anyMatch(protocol -> protocol.serves().containsKey(SIGNALLING));
    }
}
