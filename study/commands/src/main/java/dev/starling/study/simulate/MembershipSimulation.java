package dev.starling.study.simulate;

import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.MembershipKnobs;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling simulate membership}. */
@Command(
        header = "Measure how a membership protocol detects and repairs a mass failure.",
        description =
                "Prints how well the live peers are connected at the end (and before the failure, in the values that end in Before), the rounds"
                        + " until a crash is detected, and how often a live peer was declared dead.",
        footer = {
            "  starling simulate membership --protocol hyparview --peers 10000 --fail 0.5",
            "  starling simulate membership --protocol swim --peers 128 --slow 0.1 --lifeguard on --heal-rounds 300 --json"
        })
final class MembershipSimulation extends ExperimentSimulation {
    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            description = "Membership protocol: hyparview (stable neighbours with backups), cyclon"
                    + " (peers swap neighbours), swim (every member knows all others, and pings to detect failures)"
                    + " or seeds (central servers list the peers). Default: ${DEFAULT-VALUE}.")
    private String protocol = "hyparview";

    @Option(
            names = "--loss",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Probability (0 to 1) that a message is lost. Default: 0.")
    private double loss;

    @Option(
            names = "--fail",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Fraction of the peers (0 to below 1) that crash at the same moment. Default: 0.")
    private @Nullable Double fail;

    @Option(
            names = {"--rounds", "--periods"},
            paramLabel = "N",
            description =
                    "Number of protocol rounds to run before the crash that --fail causes. Default: 20, or 50 for cyclon.")
    private @Nullable Integer rounds;

    @Option(
            names = "--heal-rounds",
            paramLabel = "N",
            description = "Number of protocol rounds after the crash, in which the network"
                    + " can repair itself. Default: 10 for hyparview, 50 for cyclon, 60 for swim.")
    private @Nullable Integer healRounds;

    @Option(
            names = "--contacts",
            paramLabel = "N",
            description =
                    "Number of bootstrap peers through which all others join the network; swim does not use it. Default: 1 with --protocol seeds; otherwise each peer joins through any member.")
    private @Nullable Integer contacts;

    @Option(
            names = "--view",
            paramLabel = "N",
            description = "Number of neighbours that each peer keeps (its view; in hyparview,"
                    + " the active view). Default: 5 for hyparview, 20 for cyclon and seeds.")
    private @Nullable Integer view;

    @Option(
            names = "--reserve",
            paramLabel = "N",
            description = "For hyparview: number of backup peers that replace failed"
                    + " neighbours (the passive view). Default: six times --view.")
    private @Nullable Integer reserve;

    @Option(
            names = "--shuffle",
            paramLabel = "N",
            description =
                    "For cyclon: number of neighbours that two peers swap in each round, at most --view. Default: 8.")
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
                    "For hyparview: each peer asks a bootstrap peer (see --contacts) for a new neighbour every ROUNDS rounds; 0 disables this. Default: 30.")
    private @Nullable Integer refresh;

    @Option(
            names = "--silence",
            paramLabel = "ROUNDS",
            description = "For hyparview: rounds without a keep-alive after which a neighbour counts as"
                    + " failed; with 0, a failure is noticed when sending fails, as with TCP. Default: 0.")
    private @Nullable Integer silence;

    @Option(
            names = "--helpers",
            paramLabel = "K",
            description = "For swim: number of other members that are asked"
                    + " to ping a member that did not answer. Default: 3.")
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
            description = "For swim: a suspected member is declared dead after N × log10(members) rounds. Default: 4.")
    private @Nullable Integer suspicionFactor;

    @Option(
            names = "--lifeguard",
            paramLabel = "on|off",
            description = "For swim: use the Lifeguard extensions, which keep slow"
                    + " members from declaring healthy ones dead. Default: off.")
    private @Nullable SimulationSwitch lifeguard;

    @Option(
            names = "--slow",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "For swim: fraction of the members (0 to 1) that are"
                    + " overloaded, so that their messages are delayed. Default: 0.")
    private @Nullable Double slow;

    @Option(
            names = "--slow-rounds",
            paramLabel = "N",
            description = "For swim, with --slow: number of rounds for which a member stays"
                    + " overloaded; it then works normally for a quarter as long. Default: 20.")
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
