package dev.starling.junit;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.opentest4j.TestAbortedException;

/** Runs the regressions and the seeds of one test on several threads, and collects the earliest run of each distinct failure. */
final class Campaign {
    /** One seed in this many runs twice, beginning with the first. */
    private static final int REPEAT_EVERY = 25;

    private static final long PROGRESS_SECONDS = 30;

    private static final String UNSEEN =
            "\n  Not simulated: real sockets, selectors, native code, and races on plain fields";

    private record Found(long index, RunResult result) {}

    private final Settings settings;
    private final Runner runner;
    private final Consumer<String> output;
    private final long beganNs = System.nanoTime();
    private final Coverage coverage;
    private final Map<String, Found> failures = new HashMap<>();
    /** The runs to repeat alone. Paused tasks keep their real monitors, so two runs can deadlock on those in static fields. */
    private final NavigableSet<Long> blocked = new ConcurrentSkipListSet<>();

    private volatile boolean parallel;
    private long next;
    private long reportedSeconds;

    Campaign(Settings settings, Runner runner, Consumer<String> output) {
        this.settings = settings;
        this.runner = runner;
        this.output = output;
        coverage = new Coverage(settings.kinds);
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
        output.accept(status() + coverage.details() + (settings.simulateThreads ? UNSEEN : ""));
        if (coverage.runs == coverage.skipped) {
            throw new TestAbortedException(
                    coverage.runs == 0 ? "this shard has no seeds" : "an assumption has skipped every seed");
        }
        return failures.values().stream()
                .sorted(Comparator.comparingLong(Found::index))
                .map(Found::result)
                .limit(settings.keepGoing ? Long.MAX_VALUE : 1)
                .toList();
    }

    /** Returns an error if all runs have passed without reaching a condition that the test requires. */
    Optional<AssertionError> missedConditions() {
        boolean noCall = settings.expectsConditions && !coverage.hasConditions();
        List<String> unreached = settings.requireSometimes ? coverage.unreachedConditions() : List.of();
        if (!failures.isEmpty() || (!noCall && unreached.isEmpty())) {
            return Optional.empty();
        }
        return Optional.of(new AssertionError("None of " + coverage.runs + " runs reached "
                + (noCall ? "a call of Simulation.sometimes" : "the conditions " + unreached)
                + ". Run more seeds, change the workload, or set starling.require-sometimes to false."));
    }

    private void work() {
        for (OptionalLong taken = take(); taken.isPresent(); taken = take()) {
            run(taken.getAsLong());
        }
    }

    private void workAlone() {
        parallel = false;
        for (Long index = blocked.pollFirst(); index != null; index = blocked.pollFirst()) {
            run(index);
        }
        work();
    }

    private void run(long index) {
        RunSpec spec = index < 0
                ? settings.regressions.get((int) index + settings.regressions.size())
                : RunSpec.searching(settings.firstSeed + offset(index));
        RunResult result = index % REPEAT_EVERY == 0 ? runner.runTwice(spec) : runner.run(spec);
        if (parallel
                && settings.simulateThreads
                && result.failure().filter(Failure::isBlocked).isPresent()) {
            blocked.add(index);
        } else {
            finished(index, result);
        }
    }

    private long offset(long index) {
        return index * settings.shards + settings.shard - 1;
    }

    /** Returns the index of the next run, which is negative for a regression. */
    private synchronized OptionalLong take() {
        boolean over = offset(next) >= settings.seeds
                || !blocked.isEmpty()
                || (next > 0 && seconds() >= settings.seconds)
                || (!failures.isEmpty() && !settings.keepGoing);
        return over ? OptionalLong.empty() : OptionalLong.of(next++);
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
                    .ifPresent(failure -> output.accept("seed " + result.seed() + " failed: "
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
                + Math.ceilDiv(Math.max(next, 0), REPEAT_EVERY) + " checked for determinism)";
    }

    private long seconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNs);
    }
}
