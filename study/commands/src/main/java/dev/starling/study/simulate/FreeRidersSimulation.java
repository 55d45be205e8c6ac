package dev.starling.study.simulate;

import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.SearchSimulations;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling simulate freeriders}. */
@Command(
        header = "Measure a BitTorrent-like swarm in which some peers upload nothing.",
        description = "Prints the mean download time of the peers that upload (contributorSeconds) and of those that"
                + " do not (riderSeconds), and the ratio of their download rates (handicap).",
        footer = "  starling simulate freeriders --free-riders 0.3 --choking none")
final class FreeRidersSimulation extends ExperimentSimulation {
    @Option(
            names = "--free-riders",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Fraction of the peers (0 to below 1) that download but upload nothing. Default: 0.3.")
    private @Nullable Double freeRiders;

    @Option(
            names = "--choking",
            paramLabel = "WORD",
            description = "How a peer chooses where to upload: tit-for-tat (to the peers that upload"
                    + " most to it), or none (to random peers). Default: ${DEFAULT-VALUE}.")
    private String choking = "tit-for-tat";

    @Option(
            names = "--selection",
            paramLabel = "WORD",
            description = "Which piece a peer requests next: rarest (the one that the"
                    + " fewest neighbours have) or random. Default: ${DEFAULT-VALUE}.")
    private String selection = "rarest";

    @Option(names = "--pieces", paramLabel = "N", description = "Number of pieces in the file. Default: 200.")
    private @Nullable Integer pieces;

    @Option(
            names = "--slots",
            paramLabel = "N",
            description = "Number of neighbours (1 to 100) that a peer uploads to at"
                    + " once, besides one that is chosen at random. Default: 4.")
    private @Nullable Integer slots;

    @Option(
            names = "--initial-seeds",
            paramLabel = "N",
            description = "Number of seeders that have the file from the start and stay. Default: 1.")
    private @Nullable Integer seeds;

    @Option(
            names = "--head-start",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Fraction of the pieces (0 to below 1), chosen at"
                    + " random, that each peer has at the start. Default: 0.5.")
    private @Nullable Double headStart;

    @Option(
            names = "--piece-seconds",
            paramLabel = "S",
            description = "Seconds that a peer needs to upload one piece. Default: 1.")
    private @Nullable Double pieceSeconds;

    @Option(
            names = "--linger",
            paramLabel = "S",
            description = "Seconds for which a finished peer keeps uploading. Default: 0.")
    private @Nullable Integer linger;

    @Option(
            names = "--arrivals",
            paramLabel = "N",
            description = "Number of peers that join per second. Default: all at once.")
    private @Nullable Double arrivals;

    FreeRidersSimulation(Shell shell) {
        super(shell, 100);
    }

    @Override
    Experiment experiment() {
        return SearchSimulations.freeRiders(
                peers(),
                freeRiders,
                choking,
                selection,
                pieces,
                slots,
                seeds,
                headStart,
                pieceSeconds,
                linger,
                arrivals);
    }
}
