package dev.starling.junit;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.opentest4j.TestAbortedException;

/** Runs the regressions and the seeds or steps of one test on several threads, and collects the earliest run of each distinct failure. */
final class Campaign {
    /** One seed in this many runs twice, beginning with the first. */
    private static final int REPEAT_EVERY = 25;

    private static final long PROGRESS_SECONDS = 30;

    private static final String UNSEEN =
            "\n  Not simulated: real sockets, selectors, native code, and races on plain fields";

    private record Job(long index, Supplier<RunResult> run) {}

    private record Found(long index, RunResult result) {}

    private final Settings settings;
    private final Runner runner;
    private final Consumer<String> output;
    private final long beganNs = System.nanoTime();
    private final Coverage coverage;
    private final StepRuns steps;
    private final Map<String, Found> failures = new HashMap<>();
    /** The runs to repeat alone. Paused tasks keep their real monitors, so two runs can deadlock on those in static fields. */
    private final NavigableSet<Job> blocked = new ConcurrentSkipListSet<>(Comparator.comparingLong(Job::index));

    private volatile boolean parallel;

    /** The index of the next seed, which is negative for a regression. */
    private long next;

    private long jobs;
    private long reportedSeconds;

    /** @param sites the calls of {@code sometimes} that some run must execute */
    Campaign(Settings settings, Runner runner, Set<String> sites, Consumer<String> output) {
        this.settings = settings;
        this.runner = runner;
        this.output = output;
        coverage = new Coverage(settings.kinds, sites);
        steps = new StepRuns(settings);
        parallel = settings.threads > 1;
        next = -settings.regressions.size();
    }

    /** Returns the failures in order of their seeds. The first does not depend on the number of threads. */
    List<RunResult> run(ExecutorService workers) throws InterruptedException, ExecutionException {
        CompletionService<Boolean> ended = new ExecutorCompletionService<>(workers);
        for (int i = 0; i < settings.threads; i++) {
            var unused = ended.submit(this::work, true);
        }
        for (int i = 0; i < settings.threads; i++) {
            ended.take().get();
        }
        if (!blocked.isEmpty()) {
            output.accept(
                    "a run was blocked, perhaps by a static lock that a parallel run held, so the seeds continue one at a"
                            + " time; starling.threads=1 saves this delay");
            workers.submit(this::workAlone).get();
        }
        output.accept(status()
                + steps.warnings(!failures.isEmpty())
                + coverage.details(!settings.everyStep)
                + (settings.simulateThreads ? UNSEEN : ""));
        if (coverage.runs == 0) {
            throw new TestAbortedException("this shard has no seeds");
        }
        return failures.values().stream()
                .sorted(Comparator.comparingLong(Found::index))
                .map(Found::result)
                .limit(settings.keepGoing ? Long.MAX_VALUE : 1)
                .toList();
    }

    /** Returns an error if all runs have passed without reaching a condition or a fault that the test requires. */
    Optional<AssertionError> missedCoverage() {
        if (!failures.isEmpty()) {
            return Optional.empty();
        }
        if (coverage.runs == coverage.skipped) {
            return Optional.of(new AssertionError("An assumption has skipped all " + coverage.runs
                    + " runs. Run more seeds, or disable the test with a condition such as @EnabledIf."));
        }
        List<FaultKind> unmet = coverage.withoutEffect(settings.requiredKinds);
        if (settings.requireSometimes && !coverage.unreachedConditions().isEmpty()) {
            return missed("reached the conditions " + coverage.unreachedConditions(), "sometimes");
        } else if (settings.requireSometimes && !coverage.unexecutedSites.isEmpty()) {
            return missed("reached a call of Simulation.sometimes at " + coverage.unexecutedSites, "sometimes");
        } else if (!unmet.isEmpty()) {
            return missed("had an effect of the faults " + unmet + ", which the test names", "faults");
        }
        return settings.everyStep ? steps.missedSteps() : Optional.empty();
    }

    private Optional<AssertionError> missed(String what, String setting) {
        return Optional.of(new AssertionError("None of " + coverage.runs + " runs " + what
                + ". Run more seeds, change the workload, or set starling.require-" + setting + " to false."));
    }

    private void work() {
        for (Optional<Job> taken = take(); taken.isPresent(); taken = take()) {
            run(taken.orElseThrow());
        }
    }

    private void workAlone() {
        parallel = false;
        for (Job job = blocked.pollFirst(); job != null; job = blocked.pollFirst()) {
            run(job);
        }
        work();
    }

    private void run(Job job) {
        RunResult result = job.run().get();
        if (parallel
                && settings.simulateThreads
                && result.failure().filter(Failure::isBlocked).isPresent()) {
            blocked.add(job);
        } else {
            finished(job.index(), result);
        }
    }

    /** Shards divide the steps of each seed among them, and otherwise the seeds. */
    private long offset(long index) {
        return settings.everyStep ? index : index * settings.shards + settings.shard - 1;
    }

    /** Returns the next run. The other threads have nothing to do until the steps of a seed are listed, so that happens here. */
    private synchronized Optional<Job> take() {
        while (!isOver()) {
            if (!steps.isEmpty()) {
                RunSpec spec = steps.take();
                return Optional.of(new Job(jobs++, () -> runner.runToStep(spec)));
            }
            long index = next++;
            long seed = settings.firstSeed + offset(index);
            if (index < 0 || !settings.everyStep) {
                RunSpec spec = index < 0
                        ? settings.regressions.get((int) index + settings.regressions.size())
                        : RunSpec.searching(seed);
                return Optional.of(
                        new Job(jobs++, () -> index % REPEAT_EVERY == 0 ? runner.runTwice(spec) : runner.run(spec)));
            }
            run(new Job(jobs++, () -> listSteps(seed)));
        }
        return Optional.empty();
    }

    /** The listing comes last, because the first run in a JVM also has the steps of lazy initializations. */
    private RunResult listSteps(long seed) {
        RunResult checked = runner.runTwice(new RunSpec(seed, List.of()));
        return checked.failure().isPresent() ? checked : runner.listSteps(seed, list -> steps.add(seed, list));
    }

    private boolean isOver() {
        long surplus = next < 0 ? -1 : offset(next) - settings.seeds;
        boolean needsSeed = surplus < 0
                || (!settings.everyStep
                        && surplus < settings.extraSeeds
                        && missedCoverage().isPresent());
        return (steps.isEmpty() && !needsSeed)
                || !blocked.isEmpty()
                || (next > 0 && seconds() >= settings.seconds)
                || (!failures.isEmpty() && !settings.keepGoing);
    }

    private synchronized void finished(long index, RunResult result) {
        coverage.add(result);
        result.signature()
                .ifPresent(signature -> failures.merge(
                        signature,
                        new Found(index, result),
                        (one, other) -> one.index() < other.index() ? one : other));
        if (settings.keepGoing) {
            result.failure()
                    .ifPresent(failure -> output.accept(
                            (settings.everyStep ? "the run " + result.spec() : "seed " + result.seed()) + " failed: "
                                    + failure.text().lines().findFirst().orElse("")));
        }
        if (seconds() - reportedSeconds >= PROGRESS_SECONDS) {
            reportedSeconds = seconds();
            output.accept("so far, " + status());
        }
    }

    private String status() {
        String seeds = next <= 0
                ? "no seeds"
                : "seeds " + (settings.firstSeed + offset(0)) + " to " + (settings.firstSeed + offset(next - 1));
        String shard = settings.shards == 1 ? "" : ", shard " + settings.shard + "/" + settings.shards;
        return coverage.counts() + " in " + seconds() + " s (" + seeds + shard + "; "
                + (settings.everyStep
                        ? steps.describe()
                        : Math.ceilDiv(Math.max(next, 0), REPEAT_EVERY) + " checked for determinism")
                + ")";
    }

    private long seconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNs);
    }
}
