package dev.starling.testbed.scenario;

import dev.starling.internal.core.text.Shares;
import dev.starling.internal.core.text.Times;
import dev.starling.sim.NatProfile;
import dev.starling.testbed.ControlText;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Topology;
import dev.starling.testbed.check.Checks;
import dev.starling.testbed.demo.DemoKind;
import dev.starling.testbed.live.PeersProtocol;
import dev.starling.testbed.overlay.OverlayChecks;
import dev.starling.testbed.overlay.OverlayKind;
import dev.starling.testbed.overlay.OverlayProtocol;
import dev.starling.testbed.overlay.OverlaySettings;
import dev.starling.testbed.run.Pace;
import dev.starling.testbed.run.Protocol;
import dev.starling.testbed.run.Scenario;
import dev.starling.testbed.run.Scenario.Cue;
import dev.starling.testbed.run.Scenario.Step;
import dev.starling.testbed.run.Setup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLAnchorReplayingFactory;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Parses scenarios from YAML. Every key is validated: the error for an unknown, missing or mistyped key names the key
 * and the expected form.
 */
public final class ScenarioFile {
    private static final int CHARACTERS_MAX = 1 << 20;
    private static final int SHOWN_MAX = 80;
    private static final long KILOBITS_MAX = 1_000_000_000;
    private static final int EVENTS_MAX = 10_000;
    private static final int ROUNDS_MAX = 1000;
    private static final List<String> VIEWS = List.of("network", "spacetime", "traces", "snapshots", "charts");
    private static final Set<String> LINK_KEYS = Set.of("latency", "loss", "nat", "kbit-per-second");

    private static final YAMLMapper YAML = YAMLMapper.builder(new YAMLAnchorReplayingFactory())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private ScenarioFile() {}

    /**
     * Parses a scenario.
     *
     * @throws IllegalArgumentException if it is invalid, naming the key, the value and the expected form
     */
    public static Scenario parse(String text) {
        JsonNode root = root(text);
        Protocol.Kind kind = kindOf(root);
        rejectUnknownKeys(root, keys(kind), "");
        String name = text(root, "name", null);
        List<JsonNode> events = list(root, "event", "- " + exampleEvent(kind));
        if (events.size() > EVENTS_MAX) {
            throw new IllegalArgumentException(
                    "a scenario may have at most " + EVENTS_MAX + " events, not " + events.size());
        }
        Setup setup = setup(kind, root, events);
        int rounds = kind == Protocol.Kind.OVERLAY ? number(root, "rounds", 10, 1, ROUNDS_MAX) : 0;
        List<Step> steps = new ArrayList<>();
        events.forEach(event -> steps.add(step(event, steps.size() + 1, setup, rounds)));
        steps.sort(Comparator.comparing((Step step) -> step.cue().time())
                .thenComparingInt(step -> step.cue().rounds()));
        Cue end = kind == Protocol.Kind.PEERS ? Cue.after(lasts(root, steps)) : Cue.afterRounds(rounds);
        return new Scenario(
                name,
                text(root, "about", ""),
                setup,
                flag(root, "lesson", kind == Protocol.Kind.DEMO) ? Scenario.Mode.LESSON : Scenario.Mode.SCRIPT,
                steps,
                new Scenario.Goal(end, flag(root, "whole", true), checks(kind, root.path("checks")), ""));
    }

    /** Returns the kind of protocol that a scenario, or the header of a recording, names. */
    static Protocol.Kind kindOf(JsonNode root) {
        return Arrays.stream(Protocol.Kind.values())
                .filter(kind -> kind != Protocol.Kind.PEERS && root.has(kind.key()))
                .findFirst()
                .orElse(Protocol.Kind.PEERS);
    }

    private static Set<String> keys(Protocol.Kind kind) {
        Set<String> keys = new TreeSet<>(List.of("name", "about", "seed", "event", kind.key()));
        keys.addAll(
                switch (kind) {
                    case PEERS ->
                        List.of(
                                "world",
                                "peers",
                                "checks",
                                "lesson",
                                "topology",
                                "patience",
                                "whole",
                                "lasts",
                                "links");
                    case OVERLAY -> List.of("world", "peers", "checks", "lesson", "rounds");
                    case DEMO -> List.of();
                });
        return keys;
    }

    private static Set<String> eventKeys(Protocol.Kind kind) {
        Set<String> keys = new TreeSet<>(List.of("do", "expect", "check", "say", "see", "press"));
        keys.addAll(
                switch (kind) {
                    case PEERS -> List.of("at", "show");
                    case OVERLAY -> List.of("round");
                    case DEMO -> List.of();
                });
        return keys;
    }

    private static String exampleEvent(Protocol.Kind kind) {
        return switch (kind) {
            case PEERS -> "{at: 1s, do: kill 0}";
            case OVERLAY -> "{round: 3, do: kill 30%}";
            case DEMO -> "{do: stun}";
        };
    }

    private static Setup setup(Protocol.Kind kind, JsonNode root, List<JsonNode> events) {
        long seed = integer(root, "seed", 1);
        return switch (kind) {
            case PEERS -> {
                // The tokens cause traffic, so they move only if a snapshot is going to record them.
                boolean banks = events.stream()
                        .anyMatch(event -> text(event, "do", null).strip().startsWith("snapshot"));
                Protocol protocol = new PeersProtocol(
                        MainJob.Transport.parse(text(root, "transport", "tcp")),
                        Topology.parse(text(root, "topology", "full")),
                        duration(root, "", "patience", "5s"),
                        banks);
                int peers = number(root, "peers", 20, 2, PeersProtocol.SIMULATED_PEERS_MAX);
                yield new Setup(
                        protocol,
                        peers,
                        seed,
                        world(root) || !root.path("links").isEmpty(),
                        links(root.path("links")),
                        1);
            }
            case OVERLAY ->
                new Setup(
                        new OverlayProtocol(OverlayKind.parse(text(root, "overlay", null))),
                        number(root, "peers", 20, OverlaySettings.PEERS_MIN, OverlaySettings.PEERS_MAX),
                        seed,
                        world(root));
            case DEMO -> {
                DemoKind demo = DemoKind.parse(text(root, "demo", null));
                yield new Setup(demo, demo.peers(), seed, /* simulated= */ true);
            }
        };
    }

    private static Step step(JsonNode event, int number, Setup setup, int rounds) {
        Protocol.Kind kind = setup.protocol().kind();
        rejectUnknownKeys(event, eventKeys(kind), "event.");
        Cue cue = switch (kind) {
            case PEERS -> Cue.after(duration(event, "event.", "at", null));
            case OVERLAY -> Cue.afterRounds(number(event, "round", 0, 1, rounds) - 1);
            case DEMO -> Cue.AT_ONCE;
        };
        String line = setup.normalize(text(event, "do", null));
        if (!setup.simulated()
                && (Pace.concerns(line)
                        || (kind == Protocol.Kind.PEERS
                                && ControlText.parse(line).simulatedOnly()))) {
            throw new IllegalArgumentException(
                    "loss, latency and time can be set in a simulated scenario only; set world: simulated");
        }
        String show = text(event, "show", "");
        if (!show.isEmpty() && !VIEWS.contains(show)) {
            throw new IllegalArgumentException("there is no view \"" + show + "\"; the views are " + VIEWS);
        }
        // A demonstration has no other checks, so each of its steps is one.
        String check = text(event, "check", kind == Protocol.Kind.DEMO ? line : "");
        return new Step(
                cue,
                line,
                values(event.path("expect"), "expect", "ok: false"),
                check.isEmpty() ? "" : number + ". " + check,
                new Scenario.Captions(text(event, "say", ""), text(event, "see", ""), text(event, "press", ""), show));
    }

    private static Duration lasts(JsonNode root, List<Step> steps) {
        return root.has("lasts")
                ? duration(root, "", "lasts", null)
                : (steps.isEmpty() ? Duration.ZERO : steps.getLast().cue().time()).plusSeconds(2);
    }

    private static Map<String, String> checks(Protocol.Kind kind, JsonNode node) {
        boolean overlay = kind == Protocol.Kind.OVERLAY;
        Map<String, String> checks = new TreeMap<>(values(node, "checks", overlay ? "reached-at-last: 1" : "parts: 1"));
        checks.forEach(overlay ? OverlayChecks::require : Checks::of);
        return checks;
    }

    private static JsonNode root(String text) {
        if (text.length() > CHARACTERS_MAX) {
            throw new IllegalArgumentException(
                    "a scenario may have at most " + CHARACTERS_MAX + " characters, not " + text.length());
        }
        if (text.startsWith("{\"starling\":\"recording\"")) {
            throw new IllegalArgumentException("it is a recording; replay it with starling testbed replay");
        }
        JsonNode root;
        try {
            root = YAML.readTree(text);
        } catch (JacksonException e) {
            // An error of the YAML scanner has several lines, which state its position.
            String message = e.getOriginalMessage().strip();
            throw new IllegalArgumentException(
                    problem(message.replaceAll("\\s+", " ")) + (e.getCause() == null ? line(e) : ""), e);
        }
        if (!root.isObject()) {
            throw new IllegalArgumentException(
                    "a scenario must be a YAML mapping of keys to values, such as \"name: my test\"");
        }
        return root;
    }

    /** Rephrases common parser errors for the file's author, and passes the others through. */
    private static String problem(String parserMessage) {
        if (parserMessage.startsWith("Duplicate")) {
            return "duplicate key: "
                    + parserMessage.substring(parserMessage.indexOf('"') + 1, parserMessage.lastIndexOf('"'));
        }
        return parserMessage.startsWith("Trailing token")
                ? "a file holds one scenario, but a second one starts after \"---\""
                : "not YAML: " + parserMessage;
    }

    private static String line(JacksonException e) {
        return e.getLocation() == null ? "" : " in line " + e.getLocation().getLineNr();
    }

    private static void rejectUnknownKeys(JsonNode node, Set<String> keys, String where) {
        for (String key : node.propertyNames()) {
            if (!keys.contains(key)) {
                throw new IllegalArgumentException("there is no key \"" + where + key + "\"; the keys are "
                        + new TreeSet<>(keys) + ". Within braces, a text that contains a comma needs quotes");
            }
        }
    }

    private static String text(JsonNode node, String key, @Nullable String otherwise) {
        JsonNode value = node.path(key);
        if (value.isMissingNode() && otherwise != null) {
            return otherwise;
        }
        if (!value.isString()) {
            throw new IllegalArgumentException("the key \"" + key + "\" must be a text"
                    + (value.isMissingNode() ? ", but is missing" : ", not " + value));
        }
        return value.asString();
    }

    private static long integer(JsonNode node, String key, long otherwise) {
        JsonNode value = node.path(key);
        if (value.isMissingNode()) {
            return otherwise;
        }
        if (!value.isIntegralNumber() || !value.canConvertToLong()) {
            throw new IllegalArgumentException("the key \"" + key + "\" must be a whole number"
                    + (value.isIntegralNumber() ? " up to 2^63 - 1" : "") + ", not " + value);
        }
        return value.asLong();
    }

    private static boolean world(JsonNode root) {
        String world = text(root, "world", "any");
        return switch (world) {
            case "simulated" -> true;
            case "any" -> false;
            default ->
                throw new IllegalArgumentException(
                        "the key \"world\" must be \"simulated\", or \"any\" for both worlds, not \"" + world + '"');
        };
    }

    private static boolean flag(JsonNode root, String key, boolean otherwise) {
        JsonNode node = root.path(key);
        if (!node.isMissingNode() && !node.isBoolean()) {
            throw new IllegalArgumentException("the key \"" + key + "\" must be true or false, not " + node);
        }
        return node.asBoolean(otherwise);
    }

    static int number(JsonNode node, String key, int otherwise, int least, int most) {
        long number = integer(node, key, otherwise);
        if (number < least || number > most) {
            throw new IllegalArgumentException(
                    "the key \"" + key + "\" must be from " + least + " to " + most + ", not " + number);
        }
        return (int) number;
    }

    private static Setup.Links links(JsonNode node) {
        object(node, "links", "loss: 0.05");
        rejectUnknownKeys(node, LINK_KEYS, "links.");
        Setup.Links normal = Setup.Links.DEFAULT;
        JsonNode latency = node.path("latency");
        List<Duration> ends =
                times(latency.isNumber() ? latency.asString() : text(node, "latency", "20ms 120ms"), "links.latency");
        long kilobits = integer(node, "kbit-per-second", 0);
        if (kilobits < 0 || kilobits > KILOBITS_MAX) {
            throw new IllegalArgumentException("the key \"links.kbit-per-second\" must be from 1 to " + KILOBITS_MAX
                    + ", or 0 for no limit, not " + kilobits);
        }
        String nat = text(node, "nat", normal.nat());
        if (NatProfile.named(nat).isEmpty()) {
            throw new IllegalArgumentException(
                    "the key \"links.nat\" must be none, wild-2026, srp-30, mobile or paranoid, not \"" + nat + '"');
        }
        return new Setup.Links(
                ends.getFirst(), ends.getLast(), share(node.path("loss"), normal.loss()), nat, kilobits * 1000);
    }

    private static double share(JsonNode loss, double otherwise) {
        if (loss.isMissingNode()) {
            return otherwise;
        }
        try {
            return Shares.parse(loss.isNumber() || loss.isString() ? loss.asString() : loss.toString());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the key \"links.loss\" is invalid: " + e.getMessage(), e);
        }
    }

    /** Requires a mapping. Any other node has no properties, so its content would be ignored silently. */
    private static void object(JsonNode node, String key, String example) {
        if (!node.isMissingNode() && !node.isObject()) {
            throw new IllegalArgumentException("the key \"" + key + "\" must be a mapping of names to values, such as {"
                    + example + "}, not " + shown(node));
        }
    }

    private static String shown(JsonNode node) {
        String text = node.toString();
        return text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "…";
    }

    private static Duration duration(JsonNode node, String where, String key, @Nullable String otherwise) {
        JsonNode value = node.path(key);
        return time(value.isNumber() ? value.asString() : text(node, key, otherwise), where + key);
    }

    private static Duration time(String text, String key) {
        return read(text, key, Times::parse);
    }

    /** Parses one duration, or a minimum and a maximum. */
    private static List<Duration> times(String text, String key) {
        return read(text, key, Times::parseRange);
    }

    private static <T> T read(String text, String key, Function<String, T> reader) {
        try {
            return reader.apply(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the key \"" + key + "\" is invalid: " + e.getMessage(), e);
        }
    }

    /** Returns the objects of a list. */
    private static List<JsonNode> list(JsonNode root, String key, String example) {
        JsonNode all = root.path(key);
        if (!all.isMissingNode() && !all.isArray()) {
            throw new IllegalArgumentException(
                    "the key \"" + key + "\" must be a list, such as \"" + example + "\", not " + shown(all));
        }
        List<JsonNode> list = new ArrayList<>();
        for (JsonNode node : all) {
            if (!node.isObject()) {
                throw new IllegalArgumentException(
                        "each item of \"" + key + "\" must look like " + example.substring(2) + ", not " + shown(node));
            }
            list.add(node);
        }
        return list;
    }

    /** Returns the scalar values of a mapping, as text. */
    private static Map<String, String> values(JsonNode node, String key, String example) {
        object(node, key, example);
        Map<String, String> values = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> each : node.properties()) {
            if (!each.getValue().isValueNode() || each.getValue().isNull()) {
                throw new IllegalArgumentException("the key \"" + key + "." + each.getKey()
                        + "\" must be a number, a text, true or false, not " + shown(each.getValue()));
            }
            values.put(each.getKey(), each.getValue().asString());
        }
        return values;
    }
}
