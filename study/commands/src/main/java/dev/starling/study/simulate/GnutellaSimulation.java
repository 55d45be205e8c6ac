package dev.starling.study.simulate;

import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.SearchSimulations;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling simulate gnutella}. */
@Command(
        header = "Measure searches in Gnutella 0.4, or in 0.6 with ultrapeers.",
        description = "Prints the messages and bytes by type, the fraction of successful searches, and the peers"
                + " that a search reaches.",
        footer = {
            "  starling simulate gnutella --version 0.4 --peers 10000 --queries 50 --pings 50",
            "  starling simulate gnutella --version 0.6 --peers 5000 --json"
        })
final class GnutellaSimulation extends ExperimentSimulation {
    @Option(
            names = "--gnutella",
            paramLabel = "0.4|0.6",
            description = "Gnutella version: 0.4 (all peers are equal) or 0.6 (ultrapeers forward searches"
                    + " for their leaves). Also accepted as --version. Default: ${DEFAULT-VALUE}.")
    private String version = "0.4";

    @Option(names = "--queries", paramLabel = "N", description = "Number of searches per run. Default: 100.")
    private @Nullable Integer queries;

    @Option(
            names = "--pings",
            paramLabel = "N",
            description = "For 0.4: number of pings per run, which are flooded to discover peers. Default: 100.")
    private @Nullable Integer pings;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "Simulated seconds over which the searches and pings are spread. Default: 60.")
    private @Nullable Integer seconds;

    @Option(
            names = "--ttl",
            paramLabel = "T",
            description = "Maximum number of hops of a message. Default: 7, or 4 for version 0.6.")
    private @Nullable Integer ttl;

    @Option(
            names = "--graph",
            paramLabel = "KIND",
            description = "For 0.4, the topology: regular:D (D links per peer), random:D (D links on"
                    + " average), or powerlaw:EXPONENT (a few peers have many links; exponent 1 to 10)."
                    + " Default: random:3.4.")
    private @Nullable String graph;

    @Option(
            names = "--degree",
            paramLabel = "N",
            description = "For 0.6: number of links from each ultrapeer to other ultrapeers. Default: 15.")
    private @Nullable Integer degree;

    @Option(
            names = "--leaves",
            paramLabel = "N",
            description = "For 0.6: maximum number of leaves (peers that forward nothing) per ultrapeer. Default: 30.")
    private @Nullable Integer leaves;

    @Option(
            names = "--fit",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "For 0.6: fraction of the peers (above 0, up to 1) that can become ultrapeers. Default: 0.2.")
    private @Nullable Double fit;

    @Option(
            names = "--dead",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Fraction of the peers (0 to below 1) that are down from"
                    + " the start, without the others knowing. Default: 0.")
    private double dead;

    @Mixin
    private final FileCatalogOptions files = new FileCatalogOptions();

    GnutellaSimulation(Shell shell) {
        super(shell, 1000);
    }

    @Override
    Experiment experiment() {
        return SearchSimulations.gnutella(
                version,
                graph,
                peers(),
                ttl,
                dead,
                new SearchSimulations.Asking(queries, pings, seconds),
                files.files(),
                degree,
                leaves,
                fit);
    }
}
