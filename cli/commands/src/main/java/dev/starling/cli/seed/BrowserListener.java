package dev.starling.cli.seed;

import dev.starling.cli.address.PortConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.seed.SeedOptions;
import dev.starling.seed.SeedService;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option for the seed's webrtc-direct listener, at which browsers reach the relay without a certificate or a DNS name. */
final class BrowserListener {

    @Option(
            names = "--relay-webrtc",
            paramLabel = "PORT",
            converter = PortConverter.OrOff.class,
            order = 21,
            description = "UDP port on which the relay accepts WebRTC connections from browsers (webrtc-direct),"
                    + " or off. Default: the port of --listen plus 2000 with --all, otherwise off.")
    private @Nullable Integer port;

    BrowserListener() {}

    void check(CliCommand command, boolean relays) {
        if (port == null || port == PortConverter.OFF) {
            return;
        }
        if (!relays) {
            throw command.usage("--relay-webrtc requires --relay or --all");
        }
    }

    void apply(SeedOptions seed, boolean all) {
        seed.service(SeedService.WEBRTC, port == null ? all : port != PortConverter.OFF);
        if (port != null && port != PortConverter.OFF) {
            seed.port(SeedService.WEBRTC, port);
        }
    }
}
