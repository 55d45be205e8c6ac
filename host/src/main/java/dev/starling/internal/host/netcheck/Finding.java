package dev.starling.internal.host.netcheck;

import dev.starling.internal.host.netcheck.StepResult.Status;
import java.util.List;

/** A {@link StepResult} without the step and its duration. */
record Finding(Status status, String summary, List<String> details) {
    Finding(Status status, String summary) {
        this(status, summary, List.of());
    }
}
