package dev.starling.testbed.web;

import dev.starling.testbed.observe.Observation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Samples the messages that end between two updates of the page, with a limit per kind so that rare kinds are not crowded out. It also
 * collects the commands that start or finish. It is not thread-safe.
 */
final class MessageSamples {
    private static final int PER_KIND_MAX = 60;
    private static final int ALL_MAX = 400;
    private static final int COMMANDS_MAX = 100;

    /** A message from its sending to its arrival or loss. */
    record Flight(Observation.Sent sent, long endNs, boolean lost) {}

    final List<Flight> flights = new ArrayList<>();
    final List<Observation> obeyed = new ArrayList<>();
    final List<Observation> begun = new ArrayList<>();
    private final Map<String, Integer> byKind = new HashMap<>();

    void add(Observation observation) {
        if (observation instanceof Observation.Received received) {
            sample(received.sent(), received.timeNs(), false);
        } else if (observation instanceof Observation.Lost lost) {
            sample(lost.sent(), lost.timeNs(), true);
        } else if (observation instanceof Observation.Obeyed && obeyed.size() < COMMANDS_MAX) {
            obeyed.add(observation);
        } else if (observation instanceof Observation.Asked && begun.size() < COMMANDS_MAX) {
            begun.add(observation);
        }
    }

    private void sample(Observation.Sent sent, long endNs, boolean lost) {
        if (flights.size() < ALL_MAX && byKind.getOrDefault(sent.kind(), 0) < PER_KIND_MAX) {
            byKind.merge(sent.kind(), 1, Integer::sum);
            flights.add(new Flight(sent, endNs, lost));
        }
    }
}
