package dev.starling.cli.session;

import dev.starling.cli.frame.Durations;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The option for port mapping on the home router. */
public final class RouterOptions {
    @Option(
            names = "--map-ports",
            paramLabel = "LEASE",
            arity = "0..1",
            fallbackValue = "2h",
            converter = Durations.class,
            order = 13,
            description =
                    "Ask the router to forward this peer's ports (PCP, NAT-PMP or UPnP) until the command exits."
                            + " LEASE is how long the router keeps a mapping before it must be renewed, e.g. 30m. Default lease: 2h.")
    public Duration mapPorts = Duration.ZERO;

    public RouterOptions() {}
}
