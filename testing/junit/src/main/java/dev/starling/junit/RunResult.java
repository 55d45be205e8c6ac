package dev.starling.junit;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The outcome of one run.
 *
 * @param faultsBeganMs the time to which the starts of the faults are relative
 * @param nodes a human-readable list of the nodes with their NATs
 * @param trace a hash of the run's events and of the test's own log lines. If a replay has passed, it ends at the original failure.
 * @param skipped whether a JUnit assumption has ended the run
 */
record RunResult(
        long seed,
        List<Fault> faults,
        long faultsBeganMs,
        String nodes,
        Reached reached,
        String trace,
        List<String> lastLines,
        boolean skipped,
        Optional<Failure> failure) {
    /**
     * What a run has covered.
     *
     * @param effects the codes of the faults that had an effect
     * @param combinations whether each of the {@link Combinations} was reached
     * @param conditions whether each of the test's own conditions was reached
     * @param sites the calls of {@code sometimes} that were executed
     */
    record Reached(
            Set<String> effects,
            Map<String, Boolean> combinations,
            Map<String, Boolean> conditions,
            Set<String> sites) {}

    RunSpec spec() {
        return new RunSpec(seed, faults);
    }

    Optional<String> signature() {
        return failure.map(Failure::signature);
    }

    /** Drops the faults that would have begun after the failure, and so had no part in it. */
    RunResult withoutLaterFaults() {
        // Both times are rounded down, so their difference is never too small.
        long failedMs = failure.orElseThrow().timeMs() - faultsBeganMs;
        List<Fault> earlier =
                faults.stream().filter(fault -> fault.startMs() <= failedMs).toList();
        return new RunResult(seed, earlier, faultsBeganMs, nodes, reached, trace, lastLines, skipped, failure);
    }

    RunResult nondeterministic(String evidence) {
        Optional<Failure> marked = Optional.of(Failure.nondeterministic(evidence, failure.orElse(null)));
        return new RunResult(seed, faults, faultsBeganMs, nodes, reached, trace, lastLines, skipped, marked);
    }
}
