package dev.starling.cli.seed;

import dev.starling.cli.address.UdpAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.operations.LogFormat;
import dev.starling.cli.operations.LogLevel;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.core.Endpoint;
import dev.starling.peer.PeerException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a seed's metrics and log. */
final class OperationsOptions {
    @Option(
            names = "--metrics",
            paramLabel = "HOST:PORT",
            order = 30,
            description =
                    "Serve /metrics for Prometheus, /healthz and /readyz over HTTP, such as on 127.0.0.1:9464. There is no"
                            + " authentication.")
    private @Nullable String metrics;

    @OptionTraits(OptionTrait.RELOADABLE)
    @Option(
            names = "--log-level",
            paramLabel = "LEVEL",
            order = 31,
            description =
                    "Log to stderr at this level: error, warn, info or debug. By default only warnings are printed, but the level is info if you use a configuration file, --log-format, --metrics, or an option that restricts clients or sets a total limit.")
    private @Nullable LogLevel level;

    @OptionTraits(OptionTrait.RELOADABLE)
    @Option(
            names = "--log-format",
            paramLabel = "FORMAT",
            order = 32,
            description = "Format of the log: text, or json (one object per line). Default: text.")
    private @Nullable LogFormat format;

    OperationsOptions() {}

    boolean isAnyGiven() {
        return metrics != null || level != null || format != null;
    }

    LogLevel level() {
        return level == null ? LogLevel.INFO : level;
    }

    LogFormat format() {
        return format == null ? LogFormat.TEXT : format;
    }

    /** Returns the address of the monitoring server, resolving a name. */
    Optional<Endpoint> metrics(CliCommand command) {
        return metricsAddress(command)
                .map(address -> address.endpoint(command.shell().worlds()));
    }

    /** Parses the address without resolving a name. */
    Optional<UdpAddress> metricsAddress(CliCommand command) {
        if (metrics == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(UdpAddress.parse(metrics));
        } catch (PeerException invalid) {
            throw command.usage("--metrics takes a host and a port, such as 127.0.0.1:9464, not \"" + metrics + "\"");
        }
    }
}
