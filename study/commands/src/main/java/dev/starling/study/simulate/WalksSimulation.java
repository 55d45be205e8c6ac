package dev.starling.study.simulate;

import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.SearchSimulations;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling simulate walks}. */
@Command(
        header = "Compare random walks, expanding rings and floods as search methods.",
        description = "Prints for each method the fraction of successful searches, the messages per search, and the"
                + " hops to the first result.",
        footer = "  starling simulate walks --walkers 32 --replication square-root")
final class WalksSimulation extends ExperimentSimulation {
    @Option(
            names = "--walkers",
            paramLabel = "K",
            description =
                    "Number of random walks per search. In each, a query (the walker) moves from peer to peer along random links. Default: 32.")
    private @Nullable Integer walkers;

    @Option(
            names = "--walk-ttl",
            paramLabel = "T",
            description = "Maximum number of hops of each random walk. Default: 1024.")
    private @Nullable Integer walkTtl;

    @Option(
            names = "--check",
            paramLabel = "N",
            description =
                    "A random walk asks the searching peer every N hops whether the object has been found, and stops if so. Default: 4.")
    private @Nullable Integer check;

    @Option(
            names = "--ttl",
            paramLabel = "T",
            description = "Maximum number of hops for floods and expanding rings"
                    + " (repeated floods with a growing hop limit). Default: 8.")
    private @Nullable Integer ttl;

    @Option(names = "--queries", paramLabel = "N", description = "Number of searches per run. Default: 100.")
    private @Nullable Integer queries;

    @Option(
            names = "--items",
            paramLabel = "N",
            description = "Number of distinct objects that peers search for. Default: 100.")
    private @Nullable Integer items;

    @Option(
            names = "--popularity",
            paramLabel = "A",
            description = "How strongly searches favour popular objects, as a"
                    + " Zipf exponent from 0 (not at all) to 5. Default: 1.2.")
    private @Nullable Double popularity;

    @Option(
            names = "--copies",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Mean fraction of the peers (above 0, up to 1) that have a copy of an object. Default: 0.01.")
    private @Nullable Double copies;

    @Option(
            names = "--replication",
            paramLabel = "WORD",
            description =
                    "How many copies each object has: uniform (the same for all), proportional (to its popularity), or square-root (proportional to the square root of its popularity). Default: uniform.")
    private @Nullable String replication;

    @Option(
            names = "--graph",
            paramLabel = "KIND",
            description = "Topology: regular:D (D links per peer), random:D (D links on average),"
                    + " or powerlaw:EXPONENT (a few peers have many links; exponent 1 to 10)." + " Default: regular:4.")
    private @Nullable String graph;

    WalksSimulation(Shell shell) {
        super(shell, 10_000);
    }

    @Override
    Experiment experiment() {
        return SearchSimulations.walks(
                graph, peers(), walkers, walkTtl, check, ttl, items, popularity, copies, replication, queries);
    }
}
