package dev.starling.cli.simulate;

import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.Shell;
import dev.starling.testbed.lab.Experiment;
import dev.starling.testbed.lab.MembershipKnobs;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling simulate membership}. */
@Command(
        header = "Measure how a membership protocol detects and repairs a mass failure.",
        description =
                "Prints connected, largestComponent, degree, clustering, pathLength, detectionPeriods, falsePositives for the"
                        + " live peers at the end. Names that end in Before give the values before the failure.",
        footer = {
            "  starling simulate membership --protocol hyparview --peers 10000 --fail 0.5",
            "  starling simulate membership --protocol swim --peers 128 --slow 0.1 --lifeguard on --heal-rounds 300 --json"
        })
final class MembershipSimulation extends ExperimentSimulation {
    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            description = "Membership protocol: hyparview, cyclon, swim or seeds. Default: ${DEFAULT-VALUE}.")
    private String protocol = "hyparview";

    @Option(
            names = "--loss",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Probability that a message is lost. Default: 0.")
    private double loss;

    @Option(
            names = "--fail",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Fraction of the peers that crash at the same moment. Default: 0.")
    private @Nullable Double fail;

    @Option(
            names = {"--rounds", "--periods"},
            paramLabel = "N",
            description = "Number of rounds before the failure. Default: 20, or 50 for cyclon.")
    private @Nullable Integer rounds;

    @Option(
            names = "--heal-rounds",
            paramLabel = "N",
            description = "Number of rounds after the failure. Default: hyparview 10, cyclon 50, swim 60.")
    private @Nullable Integer healRounds;

    @Option(
            names = "--contacts",
            paramLabel = "N",
            description =
                    "Number of contact peers through which all others join; not for swim. Default: any member, or 1 for seeds.")
    private @Nullable Integer contacts;

    @Option(
            names = "--view",
            paramLabel = "N",
            description = "Size of each peer's (active) view. Default: 5 for hyparview, 20 for cyclon and seeds.")
    private @Nullable Integer view;

    @Option(
            names = "--reserve",
            paramLabel = "N",
            description = "For hyparview: size of the passive view. Default: six times the active view.")
    private @Nullable Integer reserve;

    @Option(
            names = "--shuffle",
            paramLabel = "N",
            description = "For cyclon: number of entries exchanged per shuffle. Default: 8.")
    private @Nullable Integer shuffle;

    @Option(
            names = "--replace",
            paramLabel = "on|off",
            description = "For hyparview: whether a peer looks for a new neighbour after one drops it. Default: on.")
    private @Nullable SimulationSwitch replace;

    @Option(
            names = "--refresh",
            paramLabel = "ROUNDS",
            description =
                    "For hyparview: ask a contact peer for a new link every ROUNDS rounds; 0 disables this. Default: 30.")
    private @Nullable Integer refresh;

    @Option(
            names = "--silence",
            paramLabel = "ROUNDS",
            description = "For hyparview: rounds without a keep-alive after which a neighbour counts as failed; with"
                    + " 0, links report failures as TCP does. Default: 0.")
    private @Nullable Integer silence;

    @Option(
            names = "--helpers",
            paramLabel = "K",
            description = "For swim: number of members that are asked for an indirect ping. Default: 3.")
    private @Nullable Integer helpers;

    @Option(
            names = "--round-robin",
            paramLabel = "on|off",
            description = "For swim: ping the members in shuffled order (on) or at random (off). Default: on.")
    private @Nullable SimulationSwitch roundRobin;

    @Option(
            names = "--suspicion",
            paramLabel = "on|off",
            description =
                    "For swim: suspect a silent member first (on), or declare it dead at once (off). Default: on.")
    private @Nullable SimulationSwitch suspicion;

    @Option(
            names = "--suspicion-factor",
            paramLabel = "N",
            description = "For swim: suspicion lasts N × log10(members) periods. Default: 4.")
    private @Nullable Integer suspicionFactor;

    @Option(
            names = "--lifeguard",
            paramLabel = "on|off",
            description =
                    "For swim: use the Lifeguard extensions (local health, dynamic suspicion, buddy system). Default: off.")
    private @Nullable SimulationSwitch lifeguard;

    @Option(
            names = "--slow",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description =
                    "For swim: fraction of the members whose messages are delayed while their timers keep running. Default: 0.")
    private @Nullable Double slow;

    @Option(
            names = "--slow-rounds",
            paramLabel = "N",
            description = "For swim: rounds per slow phase; a healthy phase a quarter as long follows. Default: 20.")
    private @Nullable Integer slowRounds;

    MembershipSimulation(Shell shell) {
        super(shell, 1000);
    }

    @Override
    Experiment experiment() {
        return new MembershipKnobs(
                        fail,
                        rounds,
                        healRounds,
                        contacts,
                        view,
                        reserve,
                        shuffle,
                        on(replace),
                        refresh,
                        silence,
                        helpers,
                        on(roundRobin),
                        on(suspicion),
                        suspicionFactor,
                        on(lifeguard),
                        slow,
                        slowRounds)
                .experiment(protocol, peers(), loss);
    }

    private static @Nullable Boolean on(@Nullable SimulationSwitch given) {
        return given == null ? null : given == SimulationSwitch.on;
    }
}
