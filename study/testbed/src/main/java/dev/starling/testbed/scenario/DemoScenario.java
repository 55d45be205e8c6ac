package dev.starling.testbed.scenario;

import dev.starling.testbed.check.Verdict;
import dev.starling.testbed.demo.DemoKind;
import dev.starling.testbed.live.ControlAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * A lesson on a demonstration, which is a small simulated network whose time passes only while a command runs.
 *
 * @param name a short name for lists
 * @param about a one-sentence description
 * @param demo the demonstration: {@code nat}, {@code kademlia}, {@code offline}, {@code gnutella}, {@code gossip} or {@code tree}
 * @param events the steps, in order
 */
public record DemoScenario(String name, String about, String demo, long seed, List<Event> events) {
    private static final int EVENTS_MAX = 100;
    private static final Set<String> KEYS = Set.of("name", "about", "demo", "seed", "event");
    private static final Set<String> EVENT_KEYS = Set.of("do", "expect", "check", "say", "see", "press");

    /**
     * A step. Its captions may quote a field of the results so far as {@code {field}}.
     *
     * @param line one or more commands, separated by semicolons
     * @param expect the expected fields of the result, as text; {@code ok = false} expects a refusal
     * @param check a description of the expectation; if empty, the command line is used
     * @param say the caption shown before the step
     * @param see the explanation shown after it
     * @param press the label of the button that triggers it; if empty, the command line is used
     */
    public record Event(String line, Map<String, String> expect, String check, String say, String see, String press) {
        /** Compares a result with this step's expectation. */
        public Verdict judge(ControlAnswer answer) {
            String unmet = Expectations.unmet(answer, expect);
            return new Verdict(unmet.isEmpty(), unmet.isEmpty() || !answer.ok() ? answer.text() : unmet);
        }
    }

    /** Checks the demonstration, the syntax of the commands and the bounds. */
    public DemoScenario {
        events = List.copyOf(events);
        if (events.size() > EVENTS_MAX) {
            throw new IllegalArgumentException(
                    "a demonstration may have at most " + EVENTS_MAX + " events, not " + events.size());
        }
        DemoKind kind = DemoKind.parse(demo);
        events.forEach(event -> kind.split(event.line));
    }

    /** Returns whether a file describes a demonstration, which has the key {@code demo}. */
    public static boolean is(String text) {
        return text.lines().anyMatch(line -> line.startsWith("demo:"));
    }

    /**
     * Parses a scenario from YAML.
     *
     * @throws IllegalArgumentException if it is invalid, naming the key, the value and the expected form
     */
    public static DemoScenario parse(String text) {
        JsonNode root = ScenarioFile.root(text);
        ScenarioFile.rejectUnknownKeys(root, KEYS, "");
        List<Event> events = new ArrayList<>();
        for (JsonNode node : ScenarioFile.list(root, "event", "- {do: stun}")) {
            ScenarioFile.rejectUnknownKeys(node, EVENT_KEYS, "event.");
            events.add(new Event(
                    ScenarioFile.text(node, "do", null),
                    ScenarioFile.values(node.path("expect"), "expect", "path: direct"),
                    ScenarioFile.text(node, "check", ""),
                    ScenarioFile.text(node, "say", ""),
                    ScenarioFile.text(node, "see", ""),
                    ScenarioFile.text(node, "press", "")));
        }
        return new DemoScenario(
                ScenarioFile.text(root, "name", null),
                ScenarioFile.text(root, "about", ""),
                ScenarioFile.text(root, "demo", null),
                ScenarioFile.integer(root, "seed", 1),
                events);
    }

    /** Returns a copy with another seed. */
    public DemoScenario seed(long value) {
        return new DemoScenario(name, about, demo, value, events);
    }

    /** Returns the number of peers at the start, without servers. */
    public int peers() {
        return DemoKind.parse(demo).peers();
    }

    /** Returns the name of each step's check, in order. The step's number makes it unique. */
    public List<String> checks() {
        List<String> names = new ArrayList<>();
        for (Event event : events) {
            names.add((names.size() + 1) + ". " + (event.check.isEmpty() ? event.line : event.check));
        }
        return names;
    }
}
