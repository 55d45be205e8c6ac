package dev.starling.junit;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Reduces a failing schedule until no fault can be removed, narrowed, or halved in its duration or its amount without losing the failure. Removal follows delta debugging
 * (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", 2002).
 */
final class Shrinker {
    private static final long STEP_MS = 100;

    private final Function<RunSpec, RunResult> runner;
    private final BooleanSupplier timeIsUp;
    private final Set<List<Fault>> tried = new HashSet<>();
    private RunResult best;
    private boolean complete = true;

    Shrinker(RunResult failed, Function<RunSpec, RunResult> runner, BooleanSupplier timeIsUp) {
        best = failed.withoutLaterFaults();
        this.runner = runner;
        this.timeIsUp = timeIsUp;
        tried.add(best.faults());
    }

    RunResult shrink() {
        // A run has dozens of task switches, and a failure that is not a race needs none of them.
        attempt(best.faults().stream()
                .filter(fault -> fault.kind() != FaultKind.TASK_SWITCH)
                .toList());
        List<Fault> before;
        do {
            before = best.faults();
            removeFaults();
            for (int index = 0; index < best.faults().size(); index++) {
                simplify(index);
            }
        } while (!best.faults().equals(before));
        return best;
    }

    /** Returns false if the time ran out before the schedule was minimal. */
    boolean isComplete() {
        return complete;
    }

    private void removeFaults() {
        for (int chunk = best.faults().size(); chunk > 0; chunk /= 2) {
            int from = 0;
            while (from < best.faults().size()) {
                List<Fault> rest = new ArrayList<>(best.faults());
                List<Fault> part = rest.subList(from, Math.min(from + chunk, rest.size()));
                List<Fault> removed = List.copyOf(part);
                part.clear();
                if (!attempt(rest)) {
                    from = attempt(removed) ? 0 : from + chunk;
                }
            }
        }
    }

    private void simplify(int index) {
        if (index >= best.faults().size()) {
            return;
        }
        for (Fault simpler : simplerForms(best.faults().get(index))) {
            List<Fault> faults = new ArrayList<>(best.faults());
            faults.set(index, simpler);
            if (attempt(faults)) {
                simplify(index);
                return;
            }
        }
    }

    private static List<Fault> simplerForms(Fault fault) {
        if (fault.kind() == FaultKind.TASK_SWITCH) {
            return List.of(
                    fault.withTimes(fault.startMs(), 1),
                    fault.withTimes(fault.startMs(), Math.max(1, fault.durationMs() / 2)));
        } else if (fault.failsItsStep() || fault.kind() == FaultKind.CANCELLATION) {
            return List.of();
        } else if (fault.isLasting()) {
            // The same fault with an end would fail the run only if it outlasted the period, which a schedule cannot
            // express.
            return List.of();
        }
        List<Fault> forms = new ArrayList<>();
        forms.add(fault.withTrigger(null));
        for (String name : fault.allNodes()) {
            Fault narrower = fault.withSides(without(fault.nodes(), name), without(fault.others(), name));
            if (!narrower.nodes().isEmpty()
                    && narrower.others().isEmpty() == fault.others().isEmpty()) {
                forms.add(narrower);
            }
        }
        long halfMs = roundDown(fault.durationMs() / 2);
        if (halfMs >= STEP_MS) {
            forms.add(fault.withTimes(fault.startMs(), halfMs));
            forms.add(fault.withTimes(fault.startMs() + fault.durationMs() - halfMs, halfMs));
        }
        forms.add(fault.withTimes(fault.startMs(), roundDown(fault.durationMs())));
        long halfAmount = fault.kind().hasTimeAmount()
                ? Long.signum(fault.amount()) * roundDown(Math.abs(fault.amount()) / 2)
                : fault.amount() / 2;
        if (Math.abs(halfAmount) >= (fault.kind().hasTimeAmount() ? STEP_MS : 1)) {
            forms.add(fault.withAmount(halfAmount));
        }
        return forms;
    }

    private static List<String> without(List<String> names, String name) {
        return names.stream().filter(other -> !other.equals(name)).toList();
    }

    private static long roundDown(long millis) {
        return millis < STEP_MS ? millis : millis - millis % (millis > 2_000 ? 1_000 : STEP_MS);
    }

    /** Adopts a schedule if it fails in the same place. */
    private boolean attempt(List<Fault> faults) {
        if (faults.equals(best.faults()) || !tried.add(faults)) {
            return false;
        }
        if (timeIsUp.getAsBoolean()) {
            complete = false;
            return false;
        }
        RunResult result = runner.apply(new RunSpec(best.seed(), faults));
        boolean same = result.signature().equals(best.signature());
        if (same) {
            best = result.withoutLaterFaults();
        }
        return same;
    }
}
