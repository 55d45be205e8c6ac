package dev.starling.cli.session;

import dev.starling.cli.frame.CliCommand;
import dev.starling.peer.PeerOptions;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that enables WebRTC. */
public final class WebRtcSettings {
    @Option(
            names = "--webrtc",
            paramLabel = "URL",
            arity = "0..1",
            split = ",",
            order = 13,
            description =
                    "Accept WebRTC connections from browsers, which first contact this host through its relay. URL is an optional comma-separated list of servers for crossing NATs: stun:HOST:PORT or turn:NAME:PASSWORD@HOST:PORT.")
    private @Nullable List<String> servers;

    /** Creates the default settings, in which the option is absent. */
    public WebRtcSettings() {}

    /**
     * Resolves the servers, and returns what enables the transports if the option was given.
     *
     * @param trustCandidates whether remote peers may name private addresses
     */
    public Consumer<PeerOptions> resolve(CliCommand command, boolean trustCandidates) {
        return servers == null ? options -> {} : WebRtcSupport.transports(command, servers, trustCandidates);
    }
}
