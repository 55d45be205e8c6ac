package dev.starling.study.simulate;

import java.time.Duration;
import picocli.CommandLine.Option;

/** The option for the latency between simulated peers. */
final class LatencyOption {
    @Option(
            names = "--latency-ms",
            paramLabel = "MIN..MAX",
            description =
                    "Range of the one-way latency in milliseconds; each pair of peers gets a random value. Default: ${DEFAULT-VALUE}.")
    private String latency = "20..120";

    LatencyOption() {}

    /**
     * Returns the minimum and the maximum.
     *
     * @throws IllegalArgumentException if the option is invalid
     */
    Duration[] range() {
        if (!latency.matches("[0-9]{1,5}\\.\\.[0-9]{1,5}")) {
            throw new IllegalArgumentException(
                    "--latency-ms takes two numbers such as 20..120, not \"" + latency + "\"");
        }
        int dots = latency.indexOf("..");
        int min = Integer.parseInt(latency.substring(0, dots));
        int max = Integer.parseInt(latency.substring(dots + 2));
        if (min > max) {
            throw new IllegalArgumentException(
                    "--latency-ms must have the minimum first, e.g. 20..120, not \"" + latency + "\"");
        }
        return new Duration[] {Duration.ofMillis(min), Duration.ofMillis(max)};
    }
}
