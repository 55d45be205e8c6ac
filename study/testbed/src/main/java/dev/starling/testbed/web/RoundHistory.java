package dev.starling.testbed.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayDeque;
import java.util.Deque;

/** Retains the final state of an overlay's most recent rounds, for the timeline of the web UI. It is thread-safe. */
final class RoundHistory {
    private static final int ROUNDS_MAX = 300;
    private static final int BYTES_MAX = 8 << 20;

    private record Round(int number, byte[] json) {}

    private final Deque<Round> rounds = new ArrayDeque<>();
    private long bytes;

    /** Adds a round, and evicts the oldest ones if necessary. */
    synchronized void add(int number, byte[] json) {
        rounds.addLast(new Round(number, json));
        bytes += json.length;
        while (rounds.size() > ROUNDS_MAX || (bytes > BYTES_MAX && rounds.size() > 1)) {
            bytes -= rounds.removeFirst().json.length;
        }
    }

    /** Encodes the rounds from a number on, and the number of the oldest retained round. */
    synchronized byte[] from(long number) {
        return JsonBytes.object(json -> {
            json.writeNumberProperty("first", rounds.isEmpty() ? 1 : rounds.getFirst().number);
            JsonBytes.array(
                    json,
                    "rounds",
                    () -> rounds.stream()
                            .filter(round -> round.number >= number)
                            .forEach(round -> json.writeRawValue(new String(round.json, UTF_8))));
        });
    }
}
