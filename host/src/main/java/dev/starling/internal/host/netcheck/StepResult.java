package dev.starling.internal.host.netcheck;

import java.time.Duration;
import java.util.List;

/**
 * The result of one step of a {@link PublicNetworkCheck}. Its texts may contain what remote peers have sent.
 *
 * @param summary one sentence, which ends with a remedy if the step has failed
 * @param details the individual findings, for a bug report
 */
public record StepResult(Step step, Status status, Duration took, String summary, List<String> details) {
    /** The steps, in the order in which they run. */
    public enum Step {
        DNS,
        BOOTSTRAP,
        DHT,
        REACHABILITY,
        RELAY,
        ROUTER
    }

    /** The outcome of a step. */
    public enum Status {
        OK,
        /** The network can be used, but not fully, or the step was inconclusive. */
        WARNING,
        FAILED,
        /** The step does not apply, or depends on one that has failed. */
        SKIPPED
    }

    public StepResult {
        details = List.copyOf(details);
    }
}
