package dev.starling.cli.session;

import dev.starling.cli.frame.Durations;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option for the resumption of a tunnel's connections. */
public final class ResumeOptions {
    @Option(
            names = "--resume-timeout",
            paramLabel = "TIME",
            converter = Durations.OrZero.class,
            order = 9,
            description =
                    "How long an open connection waits for the network to return, e.g. 90s or 8h; 0 ends it with the network's connection. Default: 1h.")
    private @Nullable Duration timeout;

    public ResumeOptions() {}

    /** Returns the timeout if the user has set it. */
    public Optional<Duration> timeout() {
        return Optional.ofNullable(timeout);
    }
}
