package dev.starling.testbed.web;

import dev.starling.internal.core.util.BoundedMap;
import dev.starling.testbed.observe.Observation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Samples recent messages for the animation, with a limit per kind so that rare kinds are not crowded out. It also
 * collects the commands that started or finished.
 */
final class MessageSamples {
    private static final int PER_KIND_MAX = 60;
    private static final int ALL_MAX = 400;
    private static final int WAITING_MAX = 4096;
    private static final int OBEYED_MAX = 100;

    /** A message from its sending to its arrival or loss. */
    record Flight(int from, int to, String kind, long sentNs, long endNs, boolean lost) {}

    private final LinkedHashMap<Long, Observation.Sent> waiting = BoundedMap.fifo(WAITING_MAX);
    private final Map<String, Integer> taken = new TreeMap<>();
    private final List<Flight> flights = new ArrayList<>();
    private final List<Observation.Obeyed> obeyed = new ArrayList<>();
    private final List<Observation.Asked> begun = new ArrayList<>();

    MessageSamples() {}

    List<Flight> flights() {
        return flights;
    }

    List<Observation.Obeyed> obeyed() {
        return obeyed;
    }

    List<Observation.Asked> begun() {
        return begun;
    }

    void take(Observation observation) {
        switch (observation) {
            case Observation.Sent sent -> {
                int already = taken.getOrDefault(sent.kind(), 0);
                if (already < PER_KIND_MAX && (taken.containsKey(sent.kind()) || taken.size() < PER_KIND_MAX)) {
                    taken.put(sent.kind(), already + 1);
                    waiting.put(sent.message(), sent);
                }
            }
            case Observation.Received received -> end(received.sent().message(), received.timeNs(), false);
            case Observation.Lost lost -> end(lost.sent().message(), lost.timeNs(), true);
            case Observation.Obeyed done -> {
                if (obeyed.size() < OBEYED_MAX) {
                    obeyed.add(done);
                }
            }
            case Observation.Asked asked -> {
                if (begun.size() < OBEYED_MAX) {
                    begun.add(asked);
                }
            }
            case Observation.PeerUp up -> {}
            case Observation.PeerDown down -> {}
            case Observation.LinkUp up -> {}
            case Observation.LinkDown down -> {}
            case Observation.Published published -> {}
            case Observation.Delivered delivered -> {}
        }
    }

    private void end(long message, long timeNs, boolean lost) {
        Observation.Sent sent = waiting.remove(message);
        if (sent != null && flights.size() < ALL_MAX) {
            flights.add(new Flight(sent.from(), sent.to(), sent.kind(), sent.timeNs(), timeNs, lost));
        }
    }

    /** Discards the samples that were sent to the clients, but retains the messages in flight. */
    void clear() {
        taken.clear();
        flights.clear();
        obeyed.clear();
        begun.clear();
    }
}
