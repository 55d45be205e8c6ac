package dev.starling.internal.nat.turn;

import dev.starling.config.Refusal;
import dev.starling.core.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Counts the refusals of a TURN server, and holds a bounded number of them until the driver takes them for its log. */
final class Refusals {
    private static final int PENDING_MAX = 64;

    private final Map<String, Long> counts = new TreeMap<>();
    private final List<Refusal> pending = new ArrayList<>();

    void add(String request, String reason, IpAddress client) {
        counts.merge(reason, 1L, Long::sum);
        if (pending.size() < PENDING_MAX) {
            pending.add(new Refusal("turn", request, reason, Optional.of(client), Optional.empty()));
        }
    }

    List<Refusal> take() {
        if (pending.isEmpty()) {
            return List.of();
        }
        List<Refusal> taken = List.copyOf(pending);
        pending.clear();
        return taken;
    }

    void putInto(Map<String, Long> counters) {
        counts.forEach((reason, count) -> counters.put("turn.refusals." + reason, count));
    }
}
