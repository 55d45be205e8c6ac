package dev.starling.study.simulate;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Range;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Crew;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Series;
import dev.starling.lab.experiment.Summary;
import dev.starling.lab.experiment.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** A simulation that is a lab experiment. Its runs are independent, so they can run in parallel. */
abstract class ExperimentSimulation extends Simulation implements DistributableRuns {
    private static final int TIDIED_FROM_PEERS = 300_000;

    private static final int RUNS = 10;
    private static final int THREADS_MAX = 64;
    /** The options that do not affect the result of a single run. */
    private static final Set<String> NOT_OF_THE_EXPERIMENT =
            Set.of("--seeds", "--seed", "--threads", "--cluster", "--cost");

    @Range(min = 1, max = THREADS_MAX)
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

    ExperimentSimulation(Shell shell, int peers) {
        super(shell, peers, RUNS);
    }

    /**
     * Builds the experiment from the options.
     *
     * @throws IllegalArgumentException if the options are invalid
     */
    abstract Experiment experiment();

    /** Returns whether a run's outcome is correct. */
    boolean holds(Outcome outcome) {
        return true;
    }

    @Override
    void checkSettings() {
        experiment();
    }

    @Override
    final boolean run(Console console, Progress progress, long firstSeed, int count) {
        Experiment experiment = experiment();
        Duration before = cpu();
        boolean held;
        if (cluster.isEmpty()) {
            held = report(
                    console,
                    progress,
                    each -> Series.run(withGcBetweenRuns(experiment), firstSeed, count, threads, each));
        } else {
            try (WorkerPool machines = WorkerPool.of(shell(), console, progress, threads, cluster)) {
                held = runAndReport(console, progress, machines.crew());
            }
        }
        if (cost) {
            printCost(console, cpu().minus(before).toMillis() / 1000.0);
        }
        return held;
    }

    @Override
    public final List<Sweep> sweeps() {
        List<String> words = new ArrayList<>(List.of(SimulateCommand.NAME, commandName()));
        words.addAll(givenWords(NOT_OF_THE_EXPERIMENT));
        return List.of(new Sweep(words, experiment(), firstSeed(), count()));
    }

    @Override
    public final boolean runAndReport(Console console, Progress progress, Crew crew) {
        return report(console, progress, crew.ask(sweeps().getFirst())::each);
    }

    /**
     * Prints each outcome and the summary.
     *
     * @param runs supplies the outcomes in seed order
     */
    private boolean report(Console console, Progress progress, Consumer<Consumer<Outcome>> runs) {
        int count = count();
        List<Outcome> outcomes = new ArrayList<>();
        progress.at("simulating", 0, count);
        runs.accept(outcome -> {
            outcomes.add(outcome);
            printUnlessRedundant(
                    console, () -> OutcomeFormatter.run(outcome), () -> OutcomeFormatter.text(commandName(), outcome));
            progress.at("simulating", outcomes.size(), count);
        });
        Summary summary = new Summary(outcomes);
        console.result(() -> OutcomeFormatter.summary(summary), () -> OutcomeFormatter.text(commandName(), summary));
        return outcomes.stream().allMatch(this::holds);
    }

    private static void printCost(Console console, double cpuSeconds) {
        long heap = Runtime.getRuntime().totalMemory();
        console.result(
                () -> new CostEvent(cpuSeconds, heap),
                () -> String.format(Locale.ROOT, "cost: %.2f CPU-seconds, %d MB of heap", cpuSeconds, heap >> 20));
    }

    private static Duration cpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /**
     * Collects garbage between large runs, when almost nothing is live. A collection during a run would copy all its
     * peers.
     */
    private Experiment withGcBetweenRuns(Experiment experiment) {
        if (threads > 1 || peers() < TIDIED_FROM_PEERS) {
            return experiment;
        }
        return seed -> {
            System.gc();
            return experiment.run(seed);
        };
    }

    record CostEvent(double cpuSeconds, long heapBytes) implements JsonEvent {}
}
