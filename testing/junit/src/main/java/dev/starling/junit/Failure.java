package dev.starling.junit;

import dev.starling.internal.simulator.Simulator;
import dev.starling.internal.simulator.handler.HandlerBlockedException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Why and when a run has failed.
 *
 * @param signature equal for two runs that fail in the same check or at the same place, so that shrinking stays with one bug
 * @param repeatable false if the run is known not to be deterministic, or has blocked outside the simulator
 * @param places the names of the steps at which the run's faults began
 */
record Failure(
        String text,
        String signature,
        @Nullable Throwable cause,
        long timeMs,
        boolean repeatable,
        Map<Fault, String> places) {
    private static final int CAUSES_MAX = 20;
    private static final List<String> FRAMEWORKS =
            List.of("java.", "jdk.", "org.junit.", "org.assertj.", "org.hamcrest.", "kotlin.");

    /** The frames from these classes on depend on how the run was started, and not on the bug. */
    private static final List<String> DRIVERS =
            List.of(Checks.class.getName(), Runner.class.getName(), Simulator.class.getName());

    Failure(String text, String signature, @Nullable Throwable cause, long timeMs, boolean repeatable) {
        this(text, signature, cause, timeMs, repeatable, Map.of());
    }

    Failure withPlaces(Map<Fault, String> value) {
        return new Failure(text, signature, cause, timeMs, repeatable, value);
    }

    static Failure of(Throwable thrown, long timeMs) {
        List<Throwable> chain = Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
        Throwable top =
                chain.stream().filter(Violation.class::isInstance).findFirst().orElse(thrown);
        Throwable root = chain.getLast();
        List<StackTraceElement> place = Arrays.stream(root.getStackTrace())
                .takeWhile(frame -> DRIVERS.stream().noneMatch(frame.getClassName()::startsWith))
                .filter(frame -> FRAMEWORKS.stream().noneMatch(frame.getClassName()::startsWith))
                .toList();
        String check = top instanceof Violation ? message(top) : "";
        String signature = root instanceof Violation
                ? message(root)
                : check + " " + root.getClass().getName() + " at " + place;
        String text = message(top) + (root.equals(top) ? "" : ": " + message(root));
        // Each repetition would wait for the watchdog again.
        return new Failure(text, signature, top, timeMs, !isBlocked(thrown));
    }

    /** Returns whether a task has waited for something outside the simulator. */
    boolean isBlocked() {
        return isBlocked(cause);
    }

    private static boolean isBlocked(@Nullable Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(HandlerBlockedException.class::isInstance);
    }

    static Failure nondeterministic(String evidence, @Nullable Failure original) {
        String text = "the test is not deterministic. " + evidence
                + "\nUse the World's threads, clock and random generator. Avoid static state, and do not iterate over hash tables whose keys have no hashCode method.";
        return original == null
                ? new Failure(text, "nondeterministic", null, 0, false)
                : new Failure(
                        text + "\nOne run also failed: " + original.text,
                        "nondeterministic",
                        original.cause,
                        original.timeMs,
                        false);
    }

    private static String message(Throwable thrown) {
        return (thrown instanceof AssertionError && thrown.getMessage() != null
                        ? thrown.getMessage()
                        : thrown.toString())
                .strip();
    }
}
