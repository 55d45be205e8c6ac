package dev.starling.bench.spaces;

import static dev.starling.bench.spaces.Subject.require;

import dev.starling.document.SharedArray;
import dev.starling.documents.OpenDocument;
import dev.starling.spaces.Blob;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A member of one space. A change is one transaction, which appends a string to a list. */
final class SpaceMember implements Subject {
    private static final int CHANGE_BYTES = 50;

    private final BlockingQueue<Long> delaysNs = new LinkedBlockingQueue<>();
    private @Nullable Device device;
    private @Nullable OpenDocument log;

    @Override
    public Map<String, ?> execute(String command, JsonNode arguments) throws IOException, InterruptedException {
        return switch (command) {
            case "open" -> open(arguments);
            case "invite" ->
                Map.of("invitation", space().invite("Guest", Role.WRITER).link());
            case "read" -> Map.of("changes", log().withLock(document -> count(document.array("changes"))));
            case "delays" -> delays(arguments.required("changes").asInt());
            case "addFile" -> addFile(Path.of(arguments.required("path").asString()));
            default -> {
                perform(command, arguments);
                yield Map.of();
            }
        };
    }

    private void perform(String command, JsonNode arguments) throws IOException, InterruptedException {
        switch (command) {
            case "create" -> spaces().create("Benchmark", "Founder");
            case "close" -> device().close();
            case "join" -> {
                device().connect(arguments);
                spaces().join(arguments.required("invitation").asString(), TIMEOUT);
            }
            case "sync" -> {
                device().connect(arguments);
                require(space().awaitSynced(TIMEOUT), "the space has not caught up");
            }
            case "write" ->
                write(
                        arguments.required("changes").asInt(),
                        arguments.path("pauseMs").asInt(0));
            case "watch" -> log().edit(document -> watch(document.array("changes")));
            case "fetchFile" -> {
                fileOf(arguments).fetch(TIMEOUT);
                require(fileOf(arguments).isLocal(), "the file has not arrived");
            }
            case "saveFile" ->
                fileOf(arguments).saveTo(Path.of(arguments.required("path").asString()));
            default -> throw new IllegalArgumentException("unknown command: " + command);
        }
    }

    private Map<String, ?> open(JsonNode arguments) {
        device = new Device(arguments);
        log = spaces().list().isEmpty() ? null : space().document("log");
        return device().describe();
    }

    private void write(int changes, int pauseMs) throws InterruptedException {
        for (int i = 0; i < changes; i++) {
            String time = Long.toString(System.nanoTime());
            log().edit(document -> document.array("changes").push("0".repeat(CHANGE_BYTES - time.length()) + time));
            if (pauseMs > 0) {
                Thread.sleep(pauseMs);
            }
        }
        require(log().awaitStored(TIMEOUT), "the changes are not stored");
    }

    private static long count(SharedArray changes) {
        return changes.toList().stream()
                .filter(change -> change instanceof String text && text.length() == CHANGE_BYTES)
                .count();
    }

    private void watch(SharedArray changes) {
        int[] seen = {changes.size()};
        var _ = changes.observe(_ -> {
            for (; seen[0] < changes.size(); seen[0]++) {
                delaysNs.add(System.nanoTime() - Long.parseLong(String.valueOf(changes.get(seen[0]))));
            }
        });
    }

    private Map<String, ?> delays(int changes) throws InterruptedException {
        double[] sortedUs = new double[changes];
        for (int i = 0; i < changes; i++) {
            Long delayNs = delaysNs.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            sortedUs[i] = Objects.requireNonNull(delayNs, "a change has not arrived") / 1e3;
        }
        Arrays.sort(sortedUs);
        return Map.of("medianUs", sortedUs[(changes - 1) / 2], "p99Us", sortedUs[Math.ceilDiv(99 * changes, 100) - 1]);
    }

    private Map<String, ?> addFile(Path path) throws IOException {
        String reference = space().blobs().add(path).reference();
        log().edit(document -> document.map("files").set("file", reference));
        require(space().awaitSynced(TIMEOUT), "the reference has not arrived");
        return Map.of("reference", reference);
    }

    private Blob fileOf(JsonNode arguments) {
        return space().blobs().get(arguments.required("reference").asString());
    }

    private Device device() {
        return Objects.requireNonNull(device, "no folder is open");
    }

    private Spaces spaces() {
        return Spaces.on(device().peer());
    }

    private Space space() {
        return spaces().list().getFirst();
    }

    private OpenDocument log() {
        if (log == null) {
            log = space().document("log");
        }
        return log;
    }
}
