package dev.starling.requests;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.ThreadMXBean;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One end of a row. It takes the commands that {@code run.mjs} describes. */
public final class EchoMain {
    private static final JsonMapper JSON = new JsonMapper();

    private final Echo echo;
    private @Nullable UnaryOperator<byte[]> client;

    private EchoMain(JsonNode options) {
        String kind = options.required("kind").asString();
        echo = kind.equals("grpc")
                ? new GrpcEcho(
                        new File(options.required("pem").asString()),
                        new File(options.required("trusted").asString()))
                : new StarlingEcho(
                        StarlingEcho.Kind.valueOf(kind.toUpperCase(Locale.ROOT)),
                        options.required("listen").asString());
    }

    public static void main(String[] arguments) {
        EchoMain process = new EchoMain(JSON.readTree(arguments[0]));
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .map(JSON::readTree)
                .takeWhile(command -> !command.required("command").asString().equals("quit"))
                .forEach(process::reply);
        System.exit(0);
    }

    private void reply(JsonNode command) {
        Map<String, Object> reply = new HashMap<>(Map.of("report", "reply", "id", command.required("id")));
        try {
            reply.putAll(execute(command));
        } catch (IOException | RuntimeException e) {
            reply.put("failed", e.toString());
        }
        System.out.println(JSON.writeValueAsString(reply));
    }

    private Map<String, ?> execute(JsonNode command) throws IOException {
        return switch (command.required("command").asString()) {
            case "serve" -> Map.of("address", echo.serve());
            case "connect" -> {
                client = echo.connect(command.required("address").asString());
                yield Map.of();
            }
            case "measure" ->
                Load.measure(
                        Objects.requireNonNull(client, "the client has not connected"),
                        command.required("callers").asInt(),
                        Duration.ofSeconds(command.required("seconds").asLong()));
            case "usage" -> usage();
            default -> throw new IllegalArgumentException("unknown command: " + command);
        };
    }

    private static Map<String, Long> usage() {
        Duration cpu = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Map.of("cpuUs", cpu.toNanos() / 1_000, "allocatedBytes", threads.getTotalThreadAllocatedBytes());
    }
}
