package dev.starling.study.simulate;

import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.SearchSimulations;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling simulate reputation}. */
@Command(
        header = "Measure reputation systems against colluding peers that serve bad files.",
        description = "Prints the fraction of downloads that are bad files (rubbish).",
        footer = "  starling simulate reputation --trust gossip --polluters 0.4")
final class ReputationSimulation extends ExperimentSimulation {
    @Option(
            names = "--trust",
            paramLabel = "WORD",
            description = "Reputation system: none, gossip (the sum of other peers' reports) or eigentrust"
                    + " (reports weighted by the reporter's own reputation). Default: ${DEFAULT-VALUE}.")
    private String trust = "eigentrust";

    @Option(
            names = "--polluters",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description =
                    "Fraction of the peers (0 to below 1) that serve bad files and rate each other well. Default: 0.3.")
    private @Nullable Double polluters;

    @Option(
            names = "--pre-trusted",
            paramLabel = "N",
            description =
                    "For eigentrust: number of honest peers that every peer trusts from the start; with 0, all peers start with equal trust. Default: 5.")
    private @Nullable Integer preTrusted;

    @Option(
            names = "--cycles",
            paramLabel = "N",
            description =
                    "Length of the simulation in cycles (at least 3). In each cycle, every honest peer downloads ten files, and then the reputations are updated. Default: 12.")
    private @Nullable Integer cycles;

    ReputationSimulation(Shell shell) {
        super(shell, 200);
    }

    @Override
    Experiment experiment() {
        return SearchSimulations.reputation(trust, peers(), polluters, preTrusted, cycles);
    }
}
