package dev.starling.cli.session;

import dev.starling.cli.frame.Durations;
import java.time.Duration;
import picocli.CommandLine.Option;

/** What a home's router is asked for. */
public final class RouterOptions {
    @Option(
            names = "--map-ports",
            paramLabel = "LEASE",
            arity = "0..1",
            fallbackValue = "2h",
            converter = Durations.class,
            order = 13,
            description =
                    "Ask the home's router to let strangers in (PCP, NAT-PMP or UPnP), for so long at a time (2h);"
                            + " taken back at the end.")
    public Duration mapPorts = Duration.ZERO;

    public RouterOptions() {}
}
