package dev.starling.study.simulate;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Parameter;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.experiment.Syntax;
import dev.starling.lab.simulations.Simulations;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** A subcommand of {@code starling simulate}. Its help and its own options are generated from the declarations of a {@link Simulation}. */
@Command(modelTransformer = SimulationCommand.Declarations.class)
abstract class SimulationCommand extends CliCommand {
    private static final int RUNS_MAX = 10_000;

    private final Simulations.Entry entry;
    private final Simulation defaults;
    private final Map<String, OptionSpec> options = new HashMap<>();

    @Option(
            names = {"--runs", "--seeds"},
            paramLabel = "N",
            order = 51,
            description =
                    "Number of times to run the simulation, each time with the next random seed. Default: ${DEFAULT-VALUE}. If only --seed is given, it runs once.")
    private int runs;

    @Option(
            names = "--seed",
            paramLabel = "N",
            order = 52,
            description =
                    "Random seed of the first run; the same random seed gives the same result. Default: ${DEFAULT-VALUE}.")
    private long firstSeed = 1;

    SimulationCommand(Shell shell, Simulations.Entry entry, Simulation defaults) {
        super(shell);
        this.entry = entry;
        this.defaults = defaults;
        runs = defaults.defaultRuns();
    }

    /** Adds the simulation's texts and parameters to picocli's model. */
    static final class Declarations implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec model) {
            ((SimulationCommand) model.userObject()).describe(model);
            return model;
        }
    }

    private void describe(CommandSpec model) {
        Simulation.About about = defaults.about();
        model.usageMessage()
                .header(about.summary())
                .description(about.description().lines().toArray(String[]::new))
                .footer(about.examples().stream()
                        .map(example -> ("  starling simulate " + entry.name() + " " + example).stripTrailing())
                        .toArray(String[]::new));
        for (Parameter parameter : defaults.parameters()) {
            OptionSpec option = option(parameter);
            options.put(parameter.name(), option);
            model.addOption(option);
        }
    }

    /** Returns an option that only collects text, because the simulation parses and checks its own values. */
    private static OptionSpec option(Parameter parameter) {
        Syntax<?> syntax = parameter.syntax();
        OptionSpec.Builder option = OptionSpec.builder(parameter.names().toArray(String[]::new))
                .paramLabel(syntax.label())
                .description(parameter.help())
                .completionCandidates(syntax.choices().isEmpty() ? null : syntax.choices());
        return (switch (syntax.form()) {
                    case VALUE -> option.type(String.class);
                    case FLAG -> option.type(boolean.class);
                    case LIST -> option.type(List.class).auxiliaryTypes(String.class);
                    case FILE -> option.type(Path.class);
                })
                .build();
    }

    /**
     * Creates the simulation from the options.
     *
     * @throws IllegalArgumentException if they are invalid
     */
    final Simulation simulation() {
        Map<String, String> values = new HashMap<>();
        options.forEach((name, option) -> {
            if (!option.stringValues().isEmpty()) {
                Object value = option.getValue();
                values.put(
                        name, value instanceof List ? String.join(",", option.stringValues()) : String.valueOf(value));
            }
        });
        return entry.create(values);
    }

    final long firstSeed() {
        return firstSeed;
    }

    final int runs() {
        // given() lists an option under its longest name.
        int count = given().contains("--seed") && !given().contains("--seeds") ? 1 : runs;
        if (count < 1 || count > RUNS_MAX) {
            throw usage("--runs and --seeds take 1 to " + RUNS_MAX + ", not " + count);
        }
        return count;
    }

    /** Runs the simulation, prints its results, and returns false if a run has failed. */
    abstract boolean run(Simulation simulation, Console console, Progress progress);

    @Override
    public final void checkValues() {
        runs();
        try {
            simulation();
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public final int run(Console console) {
        try {
            // No signal handler is installed, because there is nothing to clean up.
            return LabCommand.withCrew(
                    () -> run(simulation(), console, new Progress(shell(), true)) ? ExitCode.DONE : ExitCode.FAILED);
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    /** Omits the exit codes, which are the usual ones, so that the help fits one screen. */
    @Override
    public final void narrowHelp(CommandSpec whole) {
        whole.usageMessage().exitCodeListHeading("");
        whole.usageMessage().exitCodeList(null);
    }
}
