package dev.starling.study.simulate;

import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.SearchSimulations;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling simulate anonymity}. */
@Command(
        header = "Measure how well colluding spies can guess a message's origin.",
        description =
                "Prints the fraction of correct guesses. Dandelion's authors call it recall, but its JSON field is named precision.",
        footer = "  starling simulate anonymity --spread dandelion --spies 0.2")
final class AnonymitySimulation extends ExperimentSimulation {
    @Option(
            names = "--spread",
            paramLabel = "WORD",
            description = "How messages spread: flood (to all neighbours), gossip"
                    + " (to --fanout random peers) or dandelion (along one random"
                    + " path first, then by flooding). Default: ${DEFAULT-VALUE}.")
    private String spread = "flood";

    @Option(
            names = "--spies",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description =
                    "Fraction of the peers (0 to below 1) that are spies and pool what they observe. Default: 0.1.")
    private @Nullable Double spies;

    @Option(
            names = "--fluff",
            paramLabel = "Q",
            description = "For dandelion: probability (above 0, up to 1) that a peer"
                    + " stops relaying along one path and broadcasts. Default: 0.1.")
    private @Nullable Double fluff;

    @Option(
            names = "--fanout",
            paramLabel = "N",
            description = "For gossip: number of random peers that a message is forwarded to. Default: 5.")
    private @Nullable Integer fanout;

    @Option(names = "--messages", paramLabel = "N", description = "Number of messages per run. Default: 100.")
    private @Nullable Integer messages;

    @Option(
            names = "--graph",
            paramLabel = "KIND",
            description = "Topology: regular:D (D links per peer), random:D (D links on average),"
                    + " or powerlaw:EXPONENT (a few peers have many links; exponent 1 to 10)." + " Default: regular:8.")
    private @Nullable String graph;

    @Option(
            names = "--latency-ticks",
            paramLabel = "MAX",
            description = "Maximum latency in ticks, the simulator's time steps; each"
                    + " message takes a random 1 to MAX ticks. Default: ${DEFAULT-VALUE}.")
    private int latencyTicks = 1;

    AnonymitySimulation(Shell shell) {
        super(shell, 1000);
    }

    @Override
    Experiment experiment() {
        return SearchSimulations.anonymity(spread, graph, peers(), spies, messages, fluff, fanout, latencyTicks);
    }
}
