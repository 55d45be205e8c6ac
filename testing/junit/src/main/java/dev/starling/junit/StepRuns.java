package dev.starling.junit;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/** The runs that the steps of a campaign's seeds still need. It is not thread-safe. */
final class StepRuns {
    private final Settings settings;
    private final Queue<RunSpec> waiting = new ArrayDeque<>();
    private long listed;
    private long selected;
    private long taken;
    private boolean incomplete;

    StepRuns(Settings settings) {
        this.settings = settings;
    }

    /** Adds this shard's share of the runs of one seed. */
    void add(long seed, StepList steps) {
        listed += steps.size();
        incomplete |= steps.isIncomplete();
        for (List<Fault> schedule : steps.schedules(seed, settings.stepRuns)) {
            if (selected++ % settings.shards == settings.shard - 1) {
                waiting.add(new RunSpec(seed, schedule));
            }
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    RunSpec take() {
        taken++;
        return waiting.remove();
    }

    /** Returns an error if the test would pass without any fault. */
    Optional<AssertionError> missedSteps() {
        return listed > 0
                ? Optional.empty()
                : Optional.of(
                        new AssertionError("No step during runWithFaults can have one of the faults " + settings.kinds
                                + ". Let the nodes work during that period, or allow more of the kinds that single steps can have: "
                                + StepList.KINDS));
    }

    /** Returns the lines that explain why steps were not tried. */
    String warnings(boolean hasFailed) {
        return (incomplete
                        ? "\n  WARNING: the run without faults reached its result only after runWithFaults, so its last steps never fail; use a longer period"
                        : "")
                + (hasFailed && !isEmpty() && !settings.keepGoing
                        ? "\n  The test has stopped at its first failure; starling.keep-going=true tries the other steps"
                        : "");
    }

    String describe() {
        return (taken == listed ? "all " : "ONLY " + taken + " of the ") + listed + " faults at single steps";
    }
}
