package dev.starling.cli.session;

import dev.starling.cli.address.TurnServerAddress;
import dev.starling.cli.address.UdpAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.peer.PeerOptions;
import dev.starling.webrtc.WebRtc;
import dev.starling.webrtc.WebRtcOptions;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The option that enables WebRTC. The WebRTC classes are loaded only if it or an address asks for them. */
public final class WebRtcSettings {
    private static final String STUN = "stun:";
    private static final String TURN = "turn:";
    private static final String SIGNALLING = "/webrtc-signaling/0.0.1";

    @Option(
            names = "--webrtc",
            paramLabel = "URL",
            arity = "0..1",
            split = ",",
            order = 13,
            description = "Accept browsers by WebRTC at this host's relayed addresses. URL is a comma-separated list of"
                    + " servers for crossing NATs: stun:HOST:PORT or turn:NAME:PASSWORD@HOST:PORT.")
    private @Nullable List<String> servers;

    /** Creates the default settings, in which the option is absent. */
    public WebRtcSettings() {}

    /**
     * Resolves the servers, and returns what enables the transports if the option was given.
     *
     * @param trustCandidates whether remote peers may name private addresses
     */
    public Consumer<PeerOptions> resolve(CliCommand command, boolean trustCandidates) {
        if (servers == null) {
            return options -> {};
        }
        Consumer<WebRtcOptions> chosen = servers(command, "--webrtc", servers);
        return options -> enable(options, chosen.andThen(more -> more.trustCandidates(trustCandidates)));
    }

    /** Resolves the URLs of STUN and TURN servers, and returns what adds them to the options. */
    public static Consumer<WebRtcOptions> servers(CliCommand command, String option, List<String> urls) {
        CommandEnvironment worlds = command.shell().worlds();
        Consumer<WebRtcOptions> all = options -> {};
        for (String url : urls) {
            try {
                if (url.startsWith(STUN)) {
                    Endpoint server =
                            UdpAddress.parse(url.substring(STUN.length())).endpoint(worlds);
                    all = all.andThen(options -> options.stun(server.toString()));
                } else if (url.startsWith(TURN)) {
                    TurnServerAddress turn = new TurnServerAddress.Converter().convert(url);
                    Endpoint server = turn.at().endpoint(worlds);
                    all = all.andThen(options -> options.turn(server.toString(), turn.user(), turn.password()));
                } else if (!url.isEmpty()) {
                    throw new IllegalArgumentException(url);
                }
            } catch (TypeConversionException | IllegalArgumentException invalid) {
                throw command.usage(
                        option + " takes stun:HOST:PORT or turn:NAME:PASSWORD@HOST:PORT, not \"" + url + "\"");
            }
        }
        return all;
    }

    /** Adds the WebRTC transports to a peer. */
    public static void enable(PeerOptions options, Consumer<? super WebRtcOptions> settings) {
        options.protocol(WebRtc.transports(settings));
    }

    /** Adds the transports if the peer listens on, or is about to dial, a WebRTC address and does not have them yet. */
    static void enableIfAddressed(PeerOptions options, List<Multiaddr> dialed) {
        for (List<Multiaddr> addresses : List.of(options.streamAddresses(), options.streamBootstrap(), dialed)) {
            for (Multiaddr address : addresses) {
                if ((address.has(MultiaddrProtocol.WEBRTC_DIRECT) || address.has(MultiaddrProtocol.WEBRTC))
                        && !isEnabled(options)) {
                    enable(options, defaults -> {});
                }
            }
        }
    }

    private static boolean isEnabled(PeerOptions options) {
        return options.protocols().stream()
                .anyMatch(protocol -> protocol.serves().containsKey(SIGNALLING));
    }
}
