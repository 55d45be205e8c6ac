package dev.starling.study.simulate;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.simulations.Simulations;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Parameters;

/** {@code starling simulate}, with one subcommand for each simulation. */
@Command(
        header = "Measure a protocol in the simulated world.",
        synopsisSubcommandLabel = "NAME",
        description = {
            "Each simulation takes --peers, --runs, --seed and options of its own, which its --help explains.",
            "",
            "Prints one line per run, each with its own random seed, and then a summary with the mean, sd, min, p50, p90, p99"
                    + " and max of each value. A single run prints each value once. The same options and random seed always give the same results, on any number of threads."
                    + " The manual's page \"Results of the simulations\" defines the values."
        },
        footer = {
            "  starling simulate gossip --help      the options of one, and more examples",
            "  starling simulate srp --peers 128 --runs 5 --nat-hard 0.3 --subscribers 0.5 --loss 0.01"
        })
public final class SimulateCommand extends CliCommand {
    static final String NAME = "simulate";

    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "The simulation to run.")
    private String name = "";

    public SimulateCommand(Shell shell) {
        super(shell);
    }

    @Override
    public Commands subcommands() {
        return new Commands(Simulations.ALL.stream()
                .map(entry -> new Commands.Entry(entry.name(), shell -> command(shell, entry), entry.aliases()))
                .toList());
    }

    private static SimulationCommand command(Shell shell, Simulations.Entry entry) {
        Simulation defaults = entry.create(Map.of());
        if (defaults instanceof Experiment) {
            return new ExperimentCommand(shell, entry, defaults);
        }
        return defaults.parameters().stream()
                        .anyMatch(parameter -> parameter.name().equals("--peers"))
                ? new SurveyCommand(shell, entry, defaults)
                : new SurveyCommand.OfTwoPeers(shell, entry, defaults);
    }

    /**
     * Rewrites {@code --version 0.6} to {@code --gnutella 0.6}. Without a value, {@code --version} prints Starling's
     * version.
     */
    @Override
    public List<String> rewriteLegacyArguments(List<String> arguments) {
        List<String> all = new ArrayList<>(arguments);
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).startsWith("--version=")
                    || (all.get(i).equals("--version")
                            && i + 1 < all.size()
                            && all.get(i + 1).matches("[0-9].*"))) {
                all.set(i, all.get(i).replace("--version", "--gnutella"));
            }
        }
        return all;
    }

    /**
     * Parses a simulation whose runs can be distributed, from its name and options.
     *
     * @throws IllegalArgumentException if there is no such simulation
     * @throws CommandLine.ParameterException if its options are invalid
     */
    static ExperimentCommand parseSimulation(Shell shell, List<String> words) {
        SimulateCommand whole = new SimulateCommand(shell);
        Commands.Entry entry = words.isEmpty() ? null : whole.subcommands().find(words.getFirst());
        if (entry == null) {
            throw new IllegalArgumentException(
                    "the name of a simulation must follow directly after simulate; choose one of "
                            + String.join(", ", whole.subcommands().names()));
        }
        if (!(entry.make().apply(shell) instanceof ExperimentCommand simulation)) {
            throw new IllegalArgumentException("this simulation runs on one machine only; its runs"
                    + " cannot be shared among pods or cluster members; run it directly with 'starling simulate'");
        }
        new CommandLine(simulation)
                .setCommandName("starling " + NAME + " " + entry.name())
                .setExpandAtFiles(false)
                .parseArgs(whole.rewriteLegacyArguments(words.subList(1, words.size()))
                        .toArray(String[]::new));
        return simulation;
    }

    /** Reports a missing or unknown simulation. It is not called otherwise. */
    @Override
    public int run(Console console) {
        throw usage(
                name.isEmpty()
                        ? "missing simulation: specify one of "
                                + String.join(", ", subcommands().names())
                        : "there is no simulation \"" + name + "\""
                                + subcommands().suggestionFor(name));
    }

    /** Removes the simulations' options, which their own help pages describe. */
    @Override
    public void narrowHelp(CommandSpec whole) {
        for (OptionSpec option : List.copyOf(whole.options())) {
            if (!isCommon(option)) {
                whole.remove(option);
            }
        }
        for (PositionalParamSpec argument : List.copyOf(whole.positionalParameters())) {
            whole.remove(argument);
        }
        whole.usageMessage().customSynopsis(whole.qualifiedName() + " NAME [OPTIONS]");
        whole.usageMessage().commandListHeading("%n@|bold Simulations:|@%n");
    }
}
