package dev.starling.testbed.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayDeque;
import java.util.Deque;

/** The latest rounds of an overlay, each as it looked at its end: what a page's time line goes back to. From any thread. */
final class KeptRounds {
    private static final int ROUNDS_MAX = 300;
    private static final int BYTES_MAX = 8 << 20;

    private record Round(int number, byte[] json) {}

    private final Deque<Round> rounds = new ArrayDeque<>();
    private long bytes;

    /** The earliest make room for it. */
    synchronized void keep(int number, byte[] json) {
        rounds.addLast(new Round(number, json));
        bytes += json.length;
        while (rounds.size() > ROUNDS_MAX || (bytes > BYTES_MAX && rounds.size() > 1)) {
            bytes -= rounds.removeFirst().json.length;
        }
    }

    /** Those from a number on, and the number of the first that is still kept. */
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
