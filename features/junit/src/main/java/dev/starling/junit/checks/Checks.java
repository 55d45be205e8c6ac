package dev.starling.junit.checks;

import dev.starling.junit.threads.EventLoopWait;
import dev.starling.sim.Simulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.ThrowingSupplier;

/** Evaluates the invariants and the coverage conditions of one run at a fixed interval of virtual time. */
public final class Checks {
    public static final Duration INTERVAL = Duration.ofMillis(100);

    private final BooleanSupplier postponed;
    private final List<Runnable> periodic = new ArrayList<>();
    private final SortedMap<String, Boolean> conditions = new TreeMap<>();
    private @Nullable Violation violation;

    public Checks(BooleanSupplier postponed) {
        this.postponed = postponed;
    }

    public void start(Simulator simulator, Runnable alsoEachTime) {
        simulator.at(simulator.nowNs() + INTERVAL.toNanos(), () -> {
            start(simulator, alsoEachTime);
            alsoEachTime.run();
            if (!postponed.getAsBoolean()) {
                evaluate();
            }
        });
    }

    public void stop() {
        periodic.clear();
        violation = null;
    }

    public void invariant(String name, ThrowingSupplier<Boolean> check) {
        String message = "the invariant \"" + name + "\" was violated";
        periodic.add(() -> violation = violation == null ? attempt(message, check) : violation);
    }

    public void poll(String name, BooleanSupplier condition) {
        mark(name, false);
        periodic.add(() -> conditions.computeIfPresent(name, (key, reached) -> reached || holds(condition)));
    }

    private static boolean holds(BooleanSupplier condition) {
        try {
            return condition.getAsBoolean();
        } catch (EventLoopWait locked) {
            return false;
        }
    }

    public void mark(String name, boolean reached) {
        conditions.merge(name, reached, Boolean::logicalOr);
    }

    public SortedMap<String, Boolean> conditions() {
        return new TreeMap<>(conditions);
    }

    /** Throws the first violation, also if the test has caught it before. */
    public void evaluate() {
        periodic.forEach(Runnable::run);
        if (violation != null) {
            throw violation;
        }
    }

    /** Returns the violation if a check is false or throws. */
    public static @Nullable Violation attempt(String message, ThrowingSupplier<Boolean> check) {
        try {
            return check.get() ? null : new Violation(message, null);
        } catch (EventLoopWait locked) {
            // A task holds a lock that the check needs. The next check, or the one at the end, gets it.
            return null;
        } catch (Throwable thrown) {
            return new Violation(message, thrown);
        }
    }
}
