package dev.starling.testbed.scenario;

import dev.starling.internal.core.text.Shares;
import dev.starling.internal.core.text.Times;
import dev.starling.sim.NatProfile;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Topology;
import dev.starling.testbed.check.Checks;
import dev.starling.testbed.live.ControlText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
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
    private static final Set<String> KEYS = Set.of(
            "name",
            "about",
            "world",
            "transport",
            "peers",
            "topology",
            "seed",
            "patience",
            "whole",
            "lasts",
            "links",
            "event",
            "checks",
            "lesson");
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
        rejectUnknownKeys(root, KEYS, "");
        List<Scenario.Event> events = events(root);
        Duration last = events.isEmpty() ? Duration.ZERO : events.getLast().at();
        return new Scenario(
                text(root, "name", null),
                text(root, "about", ""),
                world(root) || !root.path("links").isEmpty(),
                MainJob.Transport.parse(text(root, "transport", "tcp")),
                peers(root),
                Topology.parse(text(root, "topology", "full")),
                integer(root, "seed", 1),
                duration(root, "", "patience", "5s"),
                flag(root, "whole", true),
                links(root.path("links")),
                events,
                root.has("lasts") ? duration(root, "", "lasts", null) : last.plusSeconds(2),
                checks(root.path("checks")),
                flag(root, "lesson", false));
    }

    /** Parses a file into a tree, before its kind of scenario is known. */
    static JsonNode root(String text) {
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
            throw new IllegalArgumentException(problem(e.getOriginalMessage()) + line(e), e);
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

    static void rejectUnknownKeys(JsonNode node, Set<String> keys, String where) {
        for (String key : node.propertyNames()) {
            if (!keys.contains(key)) {
                throw new IllegalArgumentException(
                        "there is no key \"" + where + key + "\"; the keys are " + new TreeSet<>(keys));
            }
        }
    }

    static String text(JsonNode node, String key, @Nullable String otherwise) {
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

    static long integer(JsonNode node, String key, long otherwise) {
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

    static boolean world(JsonNode root) {
        String world = text(root, "world", "any");
        return switch (world) {
            case "simulated" -> true;
            case "any" -> false;
            default ->
                throw new IllegalArgumentException(
                        "the key \"world\" must be \"simulated\", or \"any\" for both worlds, not \"" + world + '"');
        };
    }

    static boolean flag(JsonNode root, String key, boolean otherwise) {
        JsonNode node = root.path(key);
        if (!node.isMissingNode() && !node.isBoolean()) {
            throw new IllegalArgumentException("the key \"" + key + "\" must be true or false, not " + node);
        }
        return node.asBoolean(otherwise);
    }

    private static int peers(JsonNode root) {
        long peers = integer(root, "peers", 20);
        if (peers < 2 || peers > 10_000) {
            throw new IllegalArgumentException("the key \"peers\" must be from 2 to 10000, not " + peers);
        }
        return (int) peers;
    }

    private static Scenario.Links links(JsonNode node) {
        object(node, "links", "loss: 0.05");
        rejectUnknownKeys(node, LINK_KEYS, "links.");
        Scenario.Links normal = Scenario.Links.DEFAULT;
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
        return new Scenario.Links(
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
    static List<JsonNode> list(JsonNode root, String key, String example) {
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

    private static List<Scenario.Event> events(JsonNode root) {
        List<Scenario.Event> events = new ArrayList<>();
        for (JsonNode node : list(root, "event", "- {at: 1s, do: kill 0}")) {
            rejectUnknownKeys(node, Set.of("at", "do", "expect", "say", "see", "press", "show"), "event.");
            events.add(new Scenario.Event(
                    duration(node, "event.", "at", null),
                    ControlText.parse(text(node, "do", null)),
                    values(node.path("expect"), "expect", "ok: false"),
                    text(node, "say", ""),
                    text(node, "see", ""),
                    text(node, "press", ""),
                    text(node, "show", "")));
        }
        events.sort(Comparator.comparing(Scenario.Event::at));
        return events;
    }

    private static SortedMap<String, String> checks(JsonNode node) {
        SortedMap<String, String> checks = new TreeMap<>(values(node, "checks", "parts: 1"));
        checks.forEach(Checks::of);
        return checks;
    }

    /** Returns the scalar values of a mapping, as text. */
    static Map<String, String> values(JsonNode node, String key, String example) {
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
