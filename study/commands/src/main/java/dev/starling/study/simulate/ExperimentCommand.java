package dev.starling.study.simulate;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Range;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Costs;
import dev.starling.lab.experiment.Crew;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Series;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.experiment.Summary;
import dev.starling.lab.experiment.Sweep;
import dev.starling.lab.simulations.Simulations;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The command of an {@link Experiment}. Its runs are independent, so other threads and machines can execute them. */
final class ExperimentCommand extends SimulationCommand implements DistributableRuns {
    private static final int COLLECTED_FROM_PEERS = 300_000;

    @Range(min = 1, max = 64)
    @Option(
            names = "--threads",
            paramLabel = "N",
            order = 53,
            description =
                    "Number of runs to execute in parallel; it does not affect the results. Default: ${DEFAULT-VALUE}.")
    private int threads = 1;

    @Option(
            names = "--cluster",
            paramLabel = "HOST:PORT",
            order = 54,
            converter = ClusterAddress.Converter.class,
            description =
                    "Spread the runs over a cluster of machines that run 'starling lab member'. Give the address of any one of them. Default: only this machine is used.")
    private List<ClusterAddress> cluster = List.of();

    @Option(
            names = "--cost",
            order = 55,
            description = "At the end, print the CPU time and the Java heap that the simulation used.")
    private boolean cost;

    ExperimentCommand(Shell shell, Simulations.Entry entry, Simulation defaults) {
        super(shell, entry, defaults);
    }

    @Override
    boolean run(Simulation simulation, Console console, Progress progress) {
        Costs costs = new Costs();
        boolean correct;
        if (cluster.isEmpty()) {
            Experiment experiment = threads == 1 ? alone(simulation, progress) : (Experiment) simulation;
            correct = report(console, progress, each -> Series.run(experiment, firstSeed(), runs(), threads, each));
        } else {
            try (WorkerPool machines = WorkerPool.of(shell(), console, progress, threads, cluster)) {
                correct = runAndReport(console, progress, machines.crew());
            }
        }
        if (cost) {
            CostEvent spent =
                    new CostEvent(costs.cpuSeconds(), Runtime.getRuntime().totalMemory());
            console.result(
                    () -> spent,
                    () -> String.format(
                            Locale.ROOT,
                            "cost: %.2f CPU-seconds, %d MB of heap",
                            spent.cpuSeconds(),
                            spent.heapBytes() >> 20));
        }
        return correct;
    }

    /**
     * Returns the experiment for runs that do not overlap. Each shows its own progress. Garbage is collected between large runs, when almost
     * nothing is live, because a collection during a run would copy all its peers.
     */
    private static Experiment alone(Simulation simulation, Progress progress) {
        boolean large = simulation.parameters().stream()
                .anyMatch(parameter ->
                        parameter.name().equals("--peers") && (int) parameter.value() >= COLLECTED_FROM_PEERS);
        return seed -> {
            if (large) {
                System.gc();
            }
            return ((Experiment) simulation).run(seed, progress::at);
        };
    }

    @Override
    public List<Sweep> sweeps() {
        Simulation simulation = simulation();
        List<String> words = new ArrayList<>(simulation.words());
        words.addFirst(SimulateCommand.NAME);
        return List.of(new Sweep(words, (Experiment) simulation, firstSeed(), runs()));
    }

    @Override
    public boolean runAndReport(Console console, Progress progress, Crew crew) {
        return report(console, progress, crew.ask(sweeps().getFirst())::each);
    }

    /**
     * Prints each outcome and the summary.
     *
     * @param source supplies the outcomes in seed order
     */
    private boolean report(Console console, Progress progress, Consumer<Consumer<Outcome>> source) {
        Simulation simulation = simulation();
        int runs = runs();
        List<Outcome> outcomes = new ArrayList<>();
        progress.at("simulating", 0, runs);
        source.accept(outcome -> {
            outcomes.add(outcome);
            // The text of a single run would only repeat the summary.
            if (console.json() || runs > 1) {
                console.result(() -> OutcomeFormatter.run(outcome), () -> OutcomeFormatter.text(simulation, outcome));
            }
            progress.at("simulating", outcomes.size(), runs);
        });
        Experiment experiment = (Experiment) simulation;
        Summary summary = new Summary(outcomes);
        console.result(
                () -> OutcomeFormatter.summary(simulation, summary, experiment.totals(summary)),
                () -> OutcomeFormatter.text(simulation, summary, outcomes.getFirst()));
        return outcomes.stream().allMatch(experiment::isCorrect);
    }

    record CostEvent(double cpuSeconds, long heapBytes) implements JsonEvent {}
}
