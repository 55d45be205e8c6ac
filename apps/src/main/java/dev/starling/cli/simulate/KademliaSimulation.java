package dev.starling.cli.simulate;

import dev.starling.cli.frame.Shell;
import dev.starling.testbed.lab.EclipseExperiment;
import dev.starling.testbed.lab.Experiment;
import dev.starling.testbed.lab.KademliaExperiment;
import dev.starling.testbed.lab.KademliaHopsExperiment;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling simulate kademlia}. */
@Command(
        header = "A Kademlia network: members that come and go, long ways, hostile neighbours.",
        description = {
            "churn prints found, the share of searches for a member that succeed, closest and provided, how long they took,"
                    + " and messages of a member in a second; in the beginning members know each other as after 20 minutes."
                    + " hops prints how many peers lead to the closest one, and rounds until a lookup is over, among up to"
                    + " millions. eclipse prints success, the share of searches that find a provider whom members close to the"
                    + " key hide."
        },
        footer = {
            "  starling simulate kademlia --peers 10000 --churn 0.5 --seed 1",
            "  starling simulate kademlia --measure hops --peers 1000000",
            "  starling simulate kademlia --measure eclipse --hostile 20 --undefended"
        })
final class KademliaSimulation extends ExperimentSimulation {
    /** What is measured. */
    enum Measure {
        CHURN,
        HOPS,
        ECLIPSE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(names = "--measure", paramLabel = "WORD", description = "churn, hops or eclipse. Default: churn.")
    private Measure measure = Measure.CHURN;

    @Option(
            names = "--churn",
            paramLabel = "SHARE",
            description = "Members that leave in an hour, of all; as many join. Default: 0.5.")
    private @Nullable Double churn;

    @Option(names = "--minutes", paramLabel = "N", description = "How long members come and go. Default: 60.")
    private @Nullable Integer minutes;

    @Option(names = "--searches", paramLabel = "N", description = "Searches of each kind in a run. Default: 500.")
    private int searches = 500;

    @Option(names = "--hostile", paramLabel = "N", description = "Members that hide what is near them. Default: 20.")
    private @Nullable Integer hostile;

    @Option(names = "--undefended", description = "Nobody looks further where more live near a key than can be.")
    private boolean undefended;

    @Option(names = "--paths", paramLabel = "N", description = "Parts of a lookup that share no peer. Default: 3.")
    private @Nullable Integer paths;

    KademliaSimulation(Shell shell) {
        super(shell, 1000);
    }

    @Override
    Experiment experiment() {
        if (measure != Measure.CHURN && (churn != null || minutes != null)) {
            throw new IllegalArgumentException("--churn and --minutes go with --measure churn");
        }
        if (measure != Measure.ECLIPSE && (hostile != null || undefended)) {
            throw new IllegalArgumentException("--hostile and --undefended go with --measure eclipse");
        }
        if (measure != Measure.HOPS && paths != null) {
            throw new IllegalArgumentException("--paths goes with --measure hops");
        }
        return switch (measure) {
            case CHURN ->
                new KademliaExperiment(peers(), churn == null ? 0.5 : churn, minutes == null ? 60 : minutes, searches);
            case HOPS -> new KademliaHopsExperiment(peers(), 10, paths == null ? 3 : paths, searches);
            case ECLIPSE -> new EclipseExperiment(peers(), hostile == null ? 20 : hostile, !undefended, searches);
        };
    }
}
