package dev.starling.study.simulate;

import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.SearchSimulations;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling simulate napster}. */
@Command(
        header = "Measure searches at a central server that queues, refuses and may fail.",
        description = "Prints the fraction of successful searches before and after the server fails (success,"
                + " successAfter), their mean time at the server (waitMs), and its longest queue (queueMax).",
        footer = "  starling simulate napster --rate 80 --service-rate 100 --kill-at 30")
final class NapsterSimulation extends ExperimentSimulation {
    @Option(names = "--rate", paramLabel = "N", description = "Total number of searches per second. Default: 50.")
    private @Nullable Double rate;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "Simulated seconds for which peers search. Default: 60.")
    private @Nullable Integer seconds;

    @Option(
            names = "--kill-at",
            paramLabel = "S",
            description = "Simulated time, in seconds from the start, at which the server fails. Default: never.")
    private @Nullable Integer killAt;

    @Option(
            names = "--service-rate",
            paramLabel = "N",
            description = "Requests per second that the server can handle; 0 for unlimited. Default: 100.")
    private @Nullable Double serviceRate;

    @Option(
            names = "--queue",
            paramLabel = "N",
            description = "Maximum number of requests that wait at the server; it refuses further ones. Default: 100.")
    private @Nullable Integer queue;

    @Mixin
    private final FileCatalogOptions files = new FileCatalogOptions();

    NapsterSimulation(Shell shell) {
        super(shell, 1000);
    }

    @Override
    Experiment experiment() {
        return SearchSimulations.napster(peers(), rate, seconds, killAt, serviceRate, queue, files.files());
    }
}
