package dev.starling.study.simulate;

import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Simulations;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling simulate rumor}. */
@Command(
        header = "Rumor mongering after Demers et al. 1987: peers lose interest.",
        description = "Prints the fraction of peers that never hear the rumor (residue), the messages per peer"
                + " (traffic), and the mean and the highest number of rounds until a peer hears it (tAve,"
                + " tLast).",
        footer = "  starling simulate rumor --variant pull --feedback on --counter on --k 2 --peers 1000 --runs 100")
final class RumorSimulation extends ExperimentSimulation {
    @Option(
            names = "--variant",
            paramLabel = "WORD",
            description = "Direction of the exchange: push (a peer sends the rumor)"
                    + " or pull (it asks for rumors). Default: ${DEFAULT-VALUE}.")
    private String variant = "push";

    @Option(
            names = "--feedback",
            paramLabel = "on|off",
            description =
                    "A peer stops spreading the rumor after contacting --k peers. With on, only peers that already knew the rumor count; with off, all count. Default: on.")
    private SimulationSwitch feedback = SimulationSwitch.on;

    @Option(
            names = "--counter",
            paramLabel = "on|off",
            description =
                    "Whether a peer stops spreading the rumor after contacting --k such peers in a row (on), or with probability 1/K after each contact (off). Default: on.")
    private SimulationSwitch counter = SimulationSwitch.on;

    @Option(
            names = "--k",
            paramLabel = "K",
            description =
                    "Number of peers that a peer contacts before it stops spreading the rumor; --feedback and --counter set how they are counted. Default: ${DEFAULT-VALUE}.")
    private int k = 1;

    @Option(
            names = "--loss",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Probability (0 to 1) that a message is lost. Default: 0.")
    private double loss;

    RumorSimulation(Shell shell) {
        super(shell, 1000);
    }

    @Override
    Experiment experiment() {
        return Simulations.rumor(
                variant, feedback == SimulationSwitch.on, counter == SimulationSwitch.on, k, peers(), loss);
    }
}
