package dev.starling.testbed.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The plan of a run.
 *
 * @param name a short name for lists, which is empty for the default test and for a replay
 * @param about a sentence that says what it shows
 * @param steps the steps, in the order of their cues
 */
public record Scenario(String name, String about, Setup setup, Mode mode, List<Step> steps, Goal goal) {
    /** Who begins the steps. */
    public enum Mode {
        /** The protocol's default test runs first, and then the steps. */
        TEST,
        /** Each step begins at its cue, but not before the previous one has finished. */
        SCRIPT,
        /** Like a script, but on the page, each step waits for the reader. */
        LESSON,
        /** Each step begins exactly at its cue, whose time counts from the start of the world, unless the peers are ready too late. */
        REPLAY
    }

    /** The moment at which this much time and this many rounds have passed since the peers were ready. */
    public record Cue(Duration time, int rounds) {
        public static final Cue AT_ONCE = after(Duration.ZERO);

        public static Cue after(Duration time) {
            return new Cue(time, 0);
        }

        public static Cue afterRounds(int rounds) {
            return new Cue(Duration.ZERO, rounds);
        }
    }

    /**
     * A command of a scenario.
     *
     * @param line the normalized command
     * @param expect the expected fields of the result, as text; {@code ok = false} expects a refusal
     * @param check the name under which the step is listed among the checks; without one, it is listed only if it fails
     */
    public record Step(Cue cue, String line, Map<String, String> expect, String check, Captions captions) {
        /** Creates a step that only has to succeed. */
        public Step(Cue cue, String line) {
            this(cue, line, Map.of(), "", new Captions("", "", "", ""));
        }

        public boolean expectsRefusal() {
            return "false".equalsIgnoreCase(expect.get("ok"));
        }
    }

    /**
     * The texts of a step, each of which may be empty. The first two may quote a field of the results so far as {@code {field}}.
     *
     * @param say the caption before the step
     * @param see the explanation after it
     * @param press the label of its button
     * @param show the view that the page opens with the explanation
     */
    public record Captions(String say, String see, String press, String show) {}

    /**
     * The end of a scenario, and what must hold then.
     *
     * @param whole whether all peers must have been ready and linked at the start
     * @param checks the names and values of the protocol's checks
     * @param traceHash the hash that a replay must have at its end, or an empty string
     */
    public record Goal(Cue end, boolean whole, Map<String, String> checks, String traceHash) {
        /** Returns a goal without checks. */
        public static Goal at(Cue end) {
            return new Goal(end, /* whole= */ false, Map.of(), "");
        }
    }

    /** Copies the steps. */
    public Scenario {
        steps = List.copyOf(steps);
    }

    /** Returns the protocol's default test. */
    public static Scenario test(Setup setup) {
        return new Scenario("", "", setup, Mode.TEST, List.of(), Goal.at(Cue.AT_ONCE));
    }

    public Scenario withSetup(Setup other) {
        return new Scenario(name, about, other, mode, steps, goal);
    }

    /** Returns the names of the checks that are listed even if they hold. */
    public List<String> checkNames() {
        List<String> names = new ArrayList<>(goal.checks.keySet());
        steps.stream().map(Step::check).filter(check -> !check.isEmpty()).forEach(names::add);
        return names;
    }

    /** Returns the command line that starts this run. */
    public String commandLine() {
        return "./starling " + (name.isEmpty() ? setup.protocol().commandLine(setup) : "testbed run " + name);
    }
}
