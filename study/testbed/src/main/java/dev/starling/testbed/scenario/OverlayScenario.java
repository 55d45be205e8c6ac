package dev.starling.testbed.scenario;

import dev.starling.testbed.overlay.OverlayControl;
import dev.starling.testbed.overlay.OverlayKind;
import dev.starling.testbed.overlay.OverlaySettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * A scenario for an overlay: a number of rounds, the events before some of them, and checks.
 *
 * @param name a short name for lists
 * @param about a one-sentence description
 * @param simulated whether it requires virtual time; otherwise it runs in either world
 * @param lesson whether the web UI waits for the user before each event
 * @param events the events, ordered by round
 * @param checks the names and values of {@link OverlayChecks} that must hold
 */
public record OverlayScenario(
        String name,
        String about,
        boolean simulated,
        boolean lesson,
        OverlayKind overlay,
        int peers,
        long seed,
        int rounds,
        List<Event> events,
        SortedMap<String, String> checks) {
    private static final int ROUNDS_MAX = 1000;
    private static final int EVENTS_MAX = 1000;
    private static final Set<String> KEYS =
            Set.of("name", "about", "lesson", "world", "overlay", "peers", "seed", "rounds", "event", "checks");

    /**
     * A scripted event.
     *
     * @param round the round before which it happens, from 1
     * @param say the caption shown before it
     * @param see the explanation shown after it
     * @param press the label of the button that triggers it; if empty, the command line is used
     */
    public record Event(int round, String line, OverlayControl control, String say, String see, String press) {}

    /** Checks the bounds. */
    public OverlayScenario {
        events = List.copyOf(events);
        if (rounds < 1 || rounds > ROUNDS_MAX || events.size() > EVENTS_MAX) {
            throw new IllegalArgumentException(
                    "an overlay scenario must have 1 to " + ROUNDS_MAX + " rounds and at most " + EVENTS_MAX
                            + " events, not " + rounds + " rounds and " + events.size() + " events");
        }
        for (Event event : events) {
            if (event.round < 1 || event.round > rounds) {
                throw new IllegalArgumentException(
                        "the round of an event must be from 1 to " + rounds + ", not " + event.round);
            }
        }
    }

    /** Returns whether a file describes an overlay scenario, which has the key {@code overlay}. */
    public static boolean is(String text) {
        return text.lines().anyMatch(line -> line.startsWith("overlay:"));
    }

    /**
     * Parses a scenario from YAML.
     *
     * @throws IllegalArgumentException if it is invalid, naming the key, the value and the expected form
     */
    public static OverlayScenario parse(String text) {
        JsonNode root = ScenarioFile.root(text);
        ScenarioFile.rejectUnknownKeys(root, KEYS, "");
        OverlayKind overlay = OverlayKind.parse(ScenarioFile.text(root, "overlay", null));
        List<Event> events = new ArrayList<>();
        for (JsonNode node : ScenarioFile.list(root, "event", "- {round: 3, do: kill 30%}")) {
            ScenarioFile.rejectUnknownKeys(node, Set.of("round", "do", "say", "see", "press"), "event.");
            String line = ScenarioFile.text(node, "do", null);
            events.add(new Event(
                    (int) number(node, "round", 0, ROUNDS_MAX),
                    line,
                    OverlayControl.parse(line),
                    ScenarioFile.text(node, "say", ""),
                    ScenarioFile.text(node, "see", ""),
                    ScenarioFile.text(node, "press", "")));
        }
        events.sort(Comparator.comparingInt(Event::round));
        SortedMap<String, String> checks =
                new TreeMap<>(ScenarioFile.values(root.path("checks"), "checks", "reached-at-last: 1"));
        checks.forEach(OverlayChecks::require);
        return new OverlayScenario(
                ScenarioFile.text(root, "name", null),
                ScenarioFile.text(root, "about", ""),
                ScenarioFile.world(root),
                ScenarioFile.flag(root, "lesson", false),
                overlay,
                (int) number(root, "peers", 20, OverlaySettings.PEERS_MAX),
                ScenarioFile.integer(root, "seed", 1),
                (int) number(root, "rounds", 10, ROUNDS_MAX),
                events,
                checks);
    }

    private static long number(JsonNode node, String key, long otherwise, long most) {
        long number = ScenarioFile.integer(node, key, otherwise);
        if (number < 1 || number > most) {
            throw new IllegalArgumentException("the key \"" + key + "\" must be from 1 to " + most + ", not " + number);
        }
        return number;
    }

    /** Returns a copy with another seed. */
    public OverlayScenario seed(long value) {
        return new OverlayScenario(name, about, simulated, lesson, overlay, peers, value, rounds, events, checks);
    }

    /** Returns the settings for the job. */
    public OverlaySettings settings(boolean inSimulation) {
        OverlaySettings settings = OverlaySettings.of(overlay, peers, seed);
        return inSimulation ? settings.simulated() : settings;
    }
}
