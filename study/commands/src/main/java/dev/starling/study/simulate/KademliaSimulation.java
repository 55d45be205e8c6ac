package dev.starling.study.simulate;

import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.EclipseExperiment;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.KademliaExperiment;
import dev.starling.lab.experiment.KademliaHopsExperiment;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling simulate kademlia}. */
@Command(
        header = "Measure Kademlia lookups: under churn, in hops, or under an eclipse attack.",
        description = {
            "churn prints found (the fraction of successful peer lookups), closest, provided, the lookup times, and the messages"
                    + " per node and second; routing tables start as if the network had run for 20 minutes. hops prints the path length"
                    + " and the rounds per lookup, for up to millions of nodes. eclipse prints success: the fraction of lookups that"
                    + " find a provider although hostile nodes near the key hide it."
        },
        footer = {
            "  starling simulate kademlia --peers 10000 --churn 0.5 --seed 1",
            "  starling simulate kademlia --measure hops --peers 1000000",
            "  starling simulate kademlia --measure eclipse --hostile 20 --undefended"
        })
final class KademliaSimulation extends ExperimentSimulation {
    /** The available measurements. */
    enum Measure {
        CHURN,
        HOPS,
        ECLIPSE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(
            names = "--measure",
            paramLabel = "WORD",
            description = "What to measure: churn (lookups while nodes leave and join), hops (the length of"
                    + " lookups) or eclipse (lookups while hostile nodes surround the key). Default: churn.")
    private Measure measure = Measure.CHURN;

    @Option(
            names = "--churn",
            paramLabel = "SHARE",
            description = "For --measure churn: fraction of the nodes that"
                    + " are replaced per hour, from 0 to 10. Default: 0.5.")
    private @Nullable Double churn;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "For --measure churn: simulated duration in minutes. Default: 60.")
    private @Nullable Integer minutes;

    @Option(
            names = "--searches",
            paramLabel = "N",
            description =
                    "Number of lookups per run. With --measure churn, there are N lookups of peers and N lookups of content. Default: 500.")
    private int searches = 500;

    @Option(
            names = "--hostile",
            paramLabel = "N",
            description =
                    "For --measure eclipse: number of hostile nodes that take ids close to a key in order to hide its records. Default: 20.")
    private @Nullable Integer hostile;

    @Option(
            names = "--undefended",
            description =
                    "For --measure eclipse: turn off the defence against the attack. With the defence, a lookup asks more nodes if suspiciously many have ids close to the key.")
    private boolean undefended;

    @Option(
            names = "--paths",
            paramLabel = "N",
            description =
                    "For --measure hops: number of independent paths that each lookup follows in parallel; no node is on two of them. Default: 3.")
    private @Nullable Integer paths;

    KademliaSimulation(Shell shell) {
        super(shell, 1000);
    }

    @Override
    Experiment experiment() {
        if (measure != Measure.CHURN && (churn != null || minutes != null)) {
            throw new IllegalArgumentException(
                    "--churn and --minutes require --measure churn; use that, or leave out these options");
        }
        if (measure != Measure.ECLIPSE && (hostile != null || undefended)) {
            throw new IllegalArgumentException(
                    "--hostile and --undefended require --measure eclipse; add that, or leave out these options");
        }
        if (measure != Measure.HOPS && paths != null) {
            throw new IllegalArgumentException("--paths requires --measure hops; add that, or leave out --paths");
        }
        return switch (measure) {
            case CHURN ->
                new KademliaExperiment(peers(), churn == null ? 0.5 : churn, minutes == null ? 60 : minutes, searches);
            case HOPS -> new KademliaHopsExperiment(peers(), 10, paths == null ? 3 : paths, searches);
            case ECLIPSE -> new EclipseExperiment(peers(), hostile == null ? 20 : hostile, !undefended, searches);
        };
    }
}
