package dev.starling.study.simulate;

import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Simulations;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling simulate flood}. */
@Command(
        header = "Flooding: each peer forwards to all neighbours and suppresses duplicates.",
        description = "Prints the messages and duplicates per flood, the peers reached besides the source (reach)"
                + " and after each hop (reachByTtl), and how many the TTL could reach if no paths merged"
                + " (treeBound).",
        footer = {
            "  starling simulate flood --graph regular:4 --ttl 7 --peers 10000 --json",
            "  starling simulate flood --graph regular:6 --peers 1000000 --runs 1 --cost"
        })
final class FloodSimulation extends ExperimentSimulation {
    @Option(
            names = "--graph",
            paramLabel = "KIND",
            description = "Topology: regular:D (D links per peer), random:D (D links on average),"
                    + " or powerlaw:EXPONENT (a few peers have many links; exponent 1 to 10)."
                    + " Default: ${DEFAULT-VALUE}.")
    private String graph = "regular:6";

    @Option(names = "--ttl", paramLabel = "T", description = "Maximum number of hops of a message. Default: unlimited.")
    private @Nullable Integer ttl;

    @Option(
            names = "--messages",
            paramLabel = "N",
            description = "Number of messages per run. Default: ${DEFAULT-VALUE}.")
    private int messages = 1;

    @Option(
            names = "--latency-ticks",
            paramLabel = "MAX",
            description = "Maximum latency in ticks, the simulator's time steps; each"
                    + " message takes a random 1 to MAX ticks. Default: ${DEFAULT-VALUE}.")
    private int latencyTicks = 1;

    @Mixin
    private final FaultOptions faults = new FaultOptions();

    FloodSimulation(Shell shell) {
        super(shell, 1000);
    }

    @Override
    Experiment experiment() {
        return Simulations.flood(graph, peers(), ttl, faults.dead, faults.loss, latencyTicks, messages);
    }
}
