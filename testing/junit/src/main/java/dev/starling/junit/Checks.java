package dev.starling.junit;

import dev.starling.internal.junit.threads.EventLoopWait;
import dev.starling.internal.simulator.Simulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.ThrowingSupplier;

/**
 * Evaluates the invariants and the coverage conditions of one run at a fixed interval of virtual time. A check that needs a lock which a
 * waiting task holds is overdue, and runs before a task can take that lock again.
 */
final class Checks {
    static final Duration INTERVAL = Duration.ofMillis(100);

    /** An invariant or a condition. */
    private static final class Check {
        final String description;
        final Runnable evaluation;
        boolean overdue;
        boolean evaluated;

        Check(String description, Runnable evaluation) {
            this.description = description;
            this.evaluation = evaluation;
        }

        void run() {
            try {
                evaluation.run();
                overdue = false;
                evaluated = true;
            } catch (EventLoopWait locked) {
                overdue = true;
            }
        }
    }

    private final BooleanSupplier postponed;
    private final List<Check> periodic = new ArrayList<>();
    private final SortedMap<String, Boolean> conditions = new TreeMap<>();
    private @Nullable Violation violation;

    Checks(BooleanSupplier postponed) {
        this.postponed = postponed;
    }

    void start(Simulator simulator, Runnable alsoEachTime) {
        simulator.at(simulator.nowNs() + INTERVAL.toNanos(), () -> {
            start(simulator, alsoEachTime);
            alsoEachTime.run();
            if (!postponed.getAsBoolean()) {
                evaluate();
            }
        });
    }

    void stop() {
        periodic.clear();
        violation = null;
    }

    void invariant(String name, ThrowingSupplier<Boolean> check) {
        String description = "the invariant \"" + name + "\"";
        String message = description + " was violated";
        periodic.add(new Check(description, () -> violation = violation == null ? attempt(message, check) : violation));
    }

    void poll(String name, BooleanSupplier condition) {
        mark(name, false);
        periodic.add(new Check(
                "the condition \"" + name + "\"",
                () -> conditions.computeIfPresent(name, (key, reached) -> reached || condition.getAsBoolean())));
    }

    void mark(String name, boolean reached) {
        conditions.merge(name, reached, Boolean::logicalOr);
    }

    SortedMap<String, Boolean> conditions() {
        return new TreeMap<>(conditions);
    }

    /** Throws the first violation, also if the test has caught it before. */
    private void evaluate() {
        periodic.forEach(Check::run);
        throwViolation();
    }

    private void throwViolation() {
        if (violation != null) {
            throw violation;
        }
    }

    boolean isOverdue() {
        for (Check check : periodic) {
            if (check.overdue) {
                return !postponed.getAsBoolean();
            }
        }
        return false;
    }

    /** Runs the checks that could not get a lock, and throws a violation. */
    void repeatOverdue() {
        if (isOverdue()) {
            periodic.stream().filter(check -> check.overdue).forEach(Check::run);
            throwViolation();
        }
    }

    /** Evaluates all checks for the last time, and fails if one could never run while the test did. */
    void finish() {
        List<String> starved = periodic.stream()
                .filter(check -> check.overdue && !check.evaluated)
                .map(check -> check.description)
                .toList();
        evaluate();
        if (!starved.isEmpty()) {
            throw new Violation(
                    starved.getFirst() + " was never checked during the run, because a task always held a lock that it"
                            + " needs; read the state without that lock, or assert inside the task",
                    null);
        }
        stop();
    }

    /** Returns the violation if a check is false, throws or cannot get a lock. */
    static @Nullable Violation attemptOnce(String message, ThrowingSupplier<Boolean> check) {
        try {
            return attempt(message, check);
        } catch (EventLoopWait locked) {
            return new Violation(message, null);
        }
    }

    private static @Nullable Violation attempt(String message, ThrowingSupplier<Boolean> check) {
        try {
            return check.get() ? null : new Violation(message, null);
        } catch (EventLoopWait locked) {
            throw locked;
        } catch (Throwable thrown) {
            return new Violation(message, thrown);
        }
    }
}
