package dev.starling.junit;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The outcome of one run.
 *
 * @param faultsBeganMs the time to which the starts of the faults are relative
 * @param nodes the nodes with their NATs, for people
 * @param effects the codes of the faults that had an effect
 * @param conditions whether each of the test's coverage conditions was reached
 * @param skipped whether a JUnit assumption has ended the run
 */
record RunResult(
        long seed,
        List<Fault> faults,
        long faultsBeganMs,
        String nodes,
        Set<String> effects,
        Map<String, Boolean> conditions,
        List<String> lastLines,
        boolean skipped,
        Optional<Failure> failure) {
    RunSpec spec() {
        return new RunSpec(seed, faults);
    }

    Optional<String> signature() {
        return failure.map(Failure::signature);
    }

    RunResult nondeterministic(String evidence) {
        return new RunResult(
                seed,
                faults,
                faultsBeganMs,
                nodes,
                effects,
                conditions,
                lastLines,
                skipped,
                Optional.of(Failure.nondeterministic(evidence, failure.orElse(null))));
    }
}
