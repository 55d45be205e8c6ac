package dev.starling.bench.spaces;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** What one process runs. */
interface Subject {
    Duration TIMEOUT = Duration.ofMinutes(10);

    /** Carries out a command, and returns the fields of its reply. */
    Map<String, ?> execute(String command, JsonNode arguments) throws IOException, InterruptedException;

    static void require(boolean condition, String failure) {
        if (!condition) {
            throw new IllegalStateException(failure);
        }
    }
}
