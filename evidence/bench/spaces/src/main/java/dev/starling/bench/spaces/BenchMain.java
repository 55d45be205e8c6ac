package dev.starling.bench.spaces;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One process of a row. It takes the commands that {@code devices.mjs} describes. */
public final class BenchMain {
    private static final JsonMapper JSON = new JsonMapper();

    private BenchMain() {}

    public static void main(String[] arguments) {
        String kind = JSON.readTree(arguments[0]).required("kind").asString();
        Subject subject = switch (kind) {
            case "starling" -> new SpaceMember();
            case "stream" -> new PlainStream();
            case "large" -> new LargeSpace();
            case "simulator" -> new SimulatedSpace();
            default -> throw new IllegalArgumentException("unknown kind: " + kind);
        };
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .map(JSON::readTree)
                .takeWhile(command -> !command.required("command").asString().equals("quit"))
                .forEach(command -> reply(subject, command));
        System.exit(0);
    }

    private static void reply(Subject subject, JsonNode command) {
        Map<String, Object> reply = new HashMap<>(Map.of("report", "reply", "id", command.required("id")));
        String name = command.required("command").asString();
        try {
            reply.putAll(name.equals("usage") ? usage() : subject.execute(name, command));
        } catch (IOException | InterruptedException | RuntimeException e) {
            reply.put("failed", e.toString());
        }
        System.out.println(JSON.writeValueAsString(reply));
    }

    private static Map<String, Long> usage() {
        Duration cpu = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
        return Map.of("cpuUs", cpu.toNanos() / 1_000);
    }
}
