package dev.starling.documents;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;

/**
 * A causal delivery buffer. Each message lists the latest messages that its author knew, and is delivered after them.
 * It waits only for a limited time, so that a reference to a missing message cannot block a conversation.
 *
 * @param <T> the type of a message
 */
final class CausalOrder<T> {
    /** The maximum number of predecessors that a message lists. */
    private static final int LATEST_MAX = 32;

    private static final int HELD_MAX = 10_000;
    private static final int REMEMBERED_MAX = 100_000;

    private record Held<T>(String id, List<String> after, T message, long untilNs) {}

    private final long timeoutNs;
    private final SequencedSet<String> delivered = new LinkedHashSet<>();
    private final SequencedSet<String> latest = new LinkedHashSet<>();
    private final SequencedMap<String, Held<T>> held = new LinkedHashMap<>();
    /** The held messages, by the first predecessor that they lack. */
    private final Map<String, List<Held<T>>> waitingFor = new HashMap<>();

    private long early;

    /**
     * Creates a buffer.
     *
     * @param timeoutNs how long a message waits for its predecessors
     */
    CausalOrder(long timeoutNs) {
        this.timeoutNs = timeoutNs;
    }

    /** Returns the predecessors that a new message should list. */
    List<String> latest() {
        return List.copyOf(latest);
    }

    /** Returns whether a message has arrived, as far as this buffer remembers. */
    boolean isKnown(String id) {
        return delivered.contains(id) || held.containsKey(id);
    }

    /** Returns the number of messages that were delivered before one of their predecessors. */
    long early() {
        return early;
    }

    /**
     * Adds a message, and returns the messages that can be delivered now. A message with a known id is delivered at
     * once and is not recorded again.
     */
    List<T> arrived(String id, List<String> after, T message, long nowNs) {
        List<T> out = new ArrayList<>();
        if (isKnown(id)) {
            out.add(message);
            return out;
        }
        Held<T> one = new Held<>(id, after.stream().limit(LATEST_MAX).toList(), message, nowNs + timeoutNs);
        held.put(id, one);
        if (!waits(one)) {
            deliver(one, out);
        }
        while (held.size() > HELD_MAX) {
            deliverOldest(out);
        }
        return out;
    }

    /** Returns the messages whose wait has timed out. */
    List<T> due(long nowNs) {
        List<T> out = new ArrayList<>();
        while (!held.isEmpty() && held.firstEntry().getValue().untilNs <= nowNs) {
            deliverOldest(out);
        }
        return out;
    }

    private boolean waits(Held<T> one) {
        for (String before : one.after) {
            if (!delivered.contains(before)) {
                waitingFor.computeIfAbsent(before, any -> new ArrayList<>()).add(one);
                return true;
            }
        }
        return false;
    }

    /** Delivers the message that has waited longest, or its earliest held predecessor. */
    private void deliverOldest(List<T> out) {
        Held<T> one = held.firstEntry().getValue();
        // The steps are limited, because messages can refer to each other in a cycle.
        for (int steps = 0; steps < LATEST_MAX; steps++) {
            Held<T> before = one.after.stream()
                    .filter(held::containsKey)
                    .findFirst()
                    .map(held::get)
                    .orElse(null);
            if (before == null) {
                break;
            }
            one = before;
        }
        String id = one.id;
        for (String before : one.after) {
            waitingFor.computeIfPresent(before, (any, all) -> {
                all.removeIf(other -> other.id.equals(id));
                return all.isEmpty() ? null : all;
            });
        }
        early++;
        deliver(one, out);
    }

    private void deliver(Held<T> first, List<T> out) {
        Deque<Held<T>> ready = new ArrayDeque<>(List.of(first));
        for (Held<T> one = ready.poll(); one != null; one = ready.poll()) {
            held.remove(one.id);
            out.add(one.message);
            one.after.forEach(latest::remove);
            add(latest, one.id, LATEST_MAX);
            add(delivered, one.id, REMEMBERED_MAX);
            List<Held<T>> next = waitingFor.remove(one.id);
            if (next != null) {
                next.stream().filter(other -> !waits(other)).forEach(ready::add);
            }
        }
    }

    private static void add(SequencedSet<String> ids, String id, int most) {
        ids.add(id);
        if (ids.size() > most) {
            ids.removeFirst();
        }
    }
}
