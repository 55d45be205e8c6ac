package dev.starling.cli.seed;

import dev.starling.cli.frame.CliCommand;
import dev.starling.seed.SeedOptions;
import dev.starling.seed.SeedService;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option for the seed's webrtc-direct listener, at which browsers reach the relay without a certificate or a DNS name. */
final class BrowserListener {

    private static final int PORT_MAX = 65_535;
    private static final String OFF = "off";

    @Option(
            names = "--relay-webrtc",
            paramLabel = "PORT",
            order = 21,
            description = "UDP port on which the relay accepts WebRTC connections from browsers (webrtc-direct),"
                    + " or off. Default: the port of --listen plus 2000 with --all, otherwise off.")
    private @Nullable String port;

    BrowserListener() {}

    void check(CliCommand command, boolean relays) {
        if (port == null || port.equals(OFF)) {
            return;
        }
        if (!port.matches("[0-9]{1,5}") || Integer.parseInt(port) > PORT_MAX) {
            throw command.usage("--relay-webrtc takes a port from 0 to 65535, or off, not \"" + port + "\"");
        }
        if (!relays) {
            throw command.usage("--relay-webrtc requires --relay or --all");
        }
    }

    void apply(SeedOptions seed, boolean all) {
        seed.service(SeedService.WEBRTC, port == null ? all : !port.equals(OFF));
        if (port != null && !port.equals(OFF)) {
            seed.port(SeedService.WEBRTC, Integer.parseInt(port));
        }
    }
}
