package dev.starling.study.simulate;

import dev.starling.cli.frame.FractionConverter;
import picocli.CommandLine.Option;

/** The fault options of the dissemination simulations. */
final class FaultOptions {
    @Option(
            names = "--dead",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Fraction of the peers (0 to below 1) that are down from"
                    + " the start, without the others knowing. Default: 0.")
    double dead;

    @Option(
            names = "--loss",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Probability (0 to 1) that a message is lost. Default: 0.")
    double loss;

    FaultOptions() {}
}
