package dev.starling.testbed.scenario;

import dev.starling.testbed.MainJob;
import dev.starling.testbed.Topology;
import dev.starling.testbed.demo.DemoKind;
import dev.starling.testbed.live.PeersProtocol;
import dev.starling.testbed.overlay.OverlayKind;
import dev.starling.testbed.overlay.OverlayProtocol;
import dev.starling.testbed.overlay.OverlaySettings;
import dev.starling.testbed.run.Pace;
import dev.starling.testbed.run.Protocol;
import dev.starling.testbed.run.Run;
import dev.starling.testbed.run.Scenario;
import dev.starling.testbed.run.Scenario.Cue;
import dev.starling.testbed.run.Scenario.Step;
import dev.starling.testbed.run.Setup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The file format of a recorded run. It consists of JSON lines: a header with the {@link Setup}, a line for each command with the time at
 * which it began, and an end line with the time and the trace hash. The end line is missing if the run was killed.
 */
public final class Recording {
    private static final int VERSION = 1;

    /** Enough for one command per second for eleven days. */
    private static final int COMMANDS_MAX = 1_000_000;

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private Recording() {}

    /** Returns the header line. */
    public static String head(Setup setup) {
        Protocol protocol = setup.protocol();
        Setup.Links links = setup.links();
        ObjectNode node = JSON.createObjectNode();
        node.put("starling", "recording")
                .put("version", VERSION)
                .put("world", setup.simulated() ? "simulated" : "real");
        node.put(protocol.kind().key(), protocol.label())
                .put("peers", setup.peers())
                .put("seed", setup.seed());
        protocol.settings().forEach(node::putPOJO);
        node.put("latencyMinUs", links.latencyMin().toNanos() / 1000);
        node.put("latencyMaxUs", links.latencyMax().toNanos() / 1000);
        node.put("loss", links.loss()).put("nat", links.nat()).put("bitsPerSecond", links.bitsPerSecond());
        return node.put("traceRate", setup.traceRate()).toString();
    }

    /** Returns the line of a command. */
    public static String line(Run.Moment command) {
        return JSON.createObjectNode()
                .put("atNs", command.at().toNanos())
                .put("do", command.line())
                .toString();
    }

    /** Returns the end line for the present state of a run. It is for the thread that drives the run. */
    public static String end(Run run) {
        return JSON.createObjectNode()
                .put("endNs", run.elapsed().toNanos())
                .put("traceHash", run.traceHash())
                .toString();
    }

    /** Returns the recording of a run so far, which has no end if the run has not retained all commands. It is for the driving thread. */
    public static String of(Run run) {
        List<Run.Moment> commands = run.commands();
        StringBuilder text = new StringBuilder(head(run.setup())).append('\n');
        commands.forEach(command -> text.append(line(command)).append('\n'));
        return commands.size() < Run.RECORDED_MAX ? text + end(run) + "\n" : text.toString();
    }

    /**
     * Parses a recording into the scenario that replays it.
     *
     * @throws IllegalArgumentException if it is invalid, naming the line and the problem
     */
    public static Scenario parse(List<String> lines) {
        if (lines.isEmpty()) {
            throw new IllegalArgumentException("the recording is empty; make one with starling testbed --record FILE");
        }
        Setup setup = setup(node(lines, 0));
        List<Step> steps = new ArrayList<>();
        Scenario.Goal goal = Scenario.Goal.at(Cue.AT_ONCE);
        for (int i = 1; i < lines.size(); i++) {
            JsonNode node = node(lines, i);
            if (node.has("endNs")) {
                Cue end = Cue.after(Duration.ofNanos(node.get("endNs").asLong(0)));
                goal = new Scenario.Goal(
                        end,
                        /* whole= */ false,
                        Map.of(),
                        node.path("traceHash").asString(""));
            } else if (!lines.get(i).isBlank()) {
                add(steps, step(node, i, setup), i);
            }
        }
        // The times of the other commands already reflect the pauses and speeds that a recording contains.
        steps.removeIf(step -> Pace.concerns(step.line()));
        return new Scenario("", "", setup, Scenario.Mode.REPLAY, steps, goal);
    }

    /** Removes the last line if it is truncated, for example by a full disk. The preceding lines are still a valid recording. */
    public static List<String> whole(List<String> lines) {
        int last = lines.size() - 1;
        while (last > 0 && lines.get(last).isBlank()) {
            last--;
        }
        if (last < 1) {
            return lines;
        }
        try {
            JSON.readTree(lines.get(last));
            return lines;
        } catch (JacksonException cutOff) {
            return lines.subList(0, last);
        }
    }

    private static void add(List<Step> steps, Step next, int index) {
        Duration before =
                steps.isEmpty() ? Duration.ZERO : steps.getLast().cue().time();
        if (next.cue().time().compareTo(before) < 0) {
            throw new IllegalArgumentException("line " + (index + 1) + " of the recording is at "
                    + next.cue().time().toNanos() + " ns, before " + before.toNanos()
                    + " ns: the lines must be in order of time");
        }
        if (steps.size() == COMMANDS_MAX) {
            throw new IllegalArgumentException(
                    "a recording may have at most " + COMMANDS_MAX + " commands; record a shorter run");
        }
        steps.add(next);
    }

    private static JsonNode node(List<String> lines, int index) {
        try {
            return JSON.readTree(lines.get(index));
        } catch (JacksonException e) {
            throw new IllegalArgumentException(
                    "line " + (index + 1) + " of the recording is not JSON: " + e.getOriginalMessage(), e);
        }
    }

    private static Step step(JsonNode node, int index, Setup setup) {
        if (!node.path("atNs").isIntegralNumber() || !node.path("do").isString()) {
            throw new IllegalArgumentException(
                    "line " + (index + 1) + " of the recording needs the fields \"atNs\" and \"do\", not " + node);
        }
        try {
            return new Step(
                    Cue.after(Duration.ofNanos(node.get("atNs").asLong(0))),
                    setup.normalize(node.get("do").asString()));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("line " + (index + 1) + " of the recording: " + e.getMessage(), e);
        }
    }

    private static Setup setup(JsonNode head) {
        if (!head.path("starling").asString("").equals("recording")
                || head.path("version").asInt(0) != VERSION) {
            throw new IllegalArgumentException(
                    "line 1 is not the header of a recording of version " + VERSION + ", made by --record: " + head);
        }
        JsonNode rate = head.path("traceRate");
        if (!rate.isMissingNode() && !(rate.isNumber() && rate.asDouble() >= 0 && rate.asDouble() <= 1)) {
            throw new IllegalArgumentException("the recording's traceRate must be from 0 to 1, not " + rate);
        }
        if (head.path("patienceMs").asLong(0) < 0) {
            throw new IllegalArgumentException(
                    "the recording's patienceMs must be at least 0, not " + head.path("patienceMs"));
        }
        Protocol protocol = protocol(head);
        Setup.Links links = new Setup.Links(
                Duration.ofNanos(head.path("latencyMinUs").asLong(20_000) * 1000),
                Duration.ofNanos(head.path("latencyMaxUs").asLong(120_000) * 1000),
                head.path("loss").asDouble(0),
                head.path("nat").asString("none"),
                head.path("bitsPerSecond").asLong(0));
        return new Setup(
                protocol,
                ScenarioFile.number(head, "peers", 0, 2, PeersProtocol.SIMULATED_PEERS_MAX),
                head.path("seed").asLong(1),
                head.path("world").asString("").equals("simulated") || protocol.kind() == Protocol.Kind.DEMO,
                links,
                rate.asDouble(1));
    }

    private static Protocol protocol(JsonNode head) {
        Protocol.Kind kind = ScenarioFile.kindOf(head);
        String label = head.path(kind.key()).asString("");
        return switch (kind) {
            case PEERS ->
                new PeersProtocol(
                        MainJob.Transport.parse(label),
                        Topology.parse(head.path("topology").asString("")),
                        Duration.ofMillis(head.path("patienceMs").asLong(30_000)),
                        head.path("banks").asBoolean(true));
            case OVERLAY ->
                new OverlayProtocol(
                        OverlayKind.parse(label),
                        OverlaySettings.GnutellaVersion.parse(
                                head.path("gnutella").asString("0.4")));
            case DEMO -> DemoKind.parse(label);
        };
    }
}
