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
 * Hands out messages after those that their authors had read, however they arrive. Each names the latest ones that its author knew; what
 * names one that does not come is held for a while only, so that nobody silences a conversation.
 *
 * @param <T> a message
 */
final class CausalOrder<T> {
    /** So many messages that nobody has answered yet are named by the next one. */
    private static final int LATEST_MAX = 32;

    private static final int HELD_MAX = 10_000;
    private static final int REMEMBERED_MAX = 100_000;

    private record Held<T>(String id, List<String> after, T message, long untilNs) {}

    private final long patienceNs;
    private final SequencedSet<String> given = new LinkedHashSet<>();
    private final SequencedSet<String> latest = new LinkedHashSet<>();
    private final SequencedMap<String, Held<T>> held = new LinkedHashMap<>();
    /** By the message that they need first. */
    private final Map<String, List<Held<T>>> needing = new HashMap<>();

    private long early;

    /** @param patienceNs how long a message waits for those before it */
    CausalOrder(long patienceNs) {
        this.patienceNs = patienceNs;
    }

    /** What a message names that is written now. */
    List<String> latest() {
        return List.copyOf(latest);
    }

    /** How many were handed out though something before them had not come. */
    long early() {
        return early;
    }

    /** A message has come; returns those that may be read now. One whose id is known is nobody's predecessor a second time, and is not held. */
    List<T> arrived(String id, List<String> after, T message, long nowNs) {
        List<T> out = new ArrayList<>();
        if (given.contains(id) || held.containsKey(id)) {
            out.add(message);
            return out;
        }
        Held<T> one = new Held<>(id, after.stream().limit(LATEST_MAX).toList(), message, nowNs + patienceNs);
        held.put(id, one);
        if (!waits(one)) {
            give(one, out);
        }
        while (held.size() > HELD_MAX) {
            giveUp(out);
        }
        return out;
    }

    /** Time has passed; returns those that wait no longer. */
    List<T> due(long nowNs) {
        List<T> out = new ArrayList<>();
        while (!held.isEmpty() && held.firstEntry().getValue().untilNs <= nowNs) {
            giveUp(out);
        }
        return out;
    }

    private boolean waits(Held<T> one) {
        for (String before : one.after) {
            if (!given.contains(before)) {
                needing.computeIfAbsent(before, any -> new ArrayList<>()).add(one);
                return true;
            }
        }
        return false;
    }

    /** The one that has waited longest goes, or what it waits for where that is here. */
    private void giveUp(List<T> out) {
        Held<T> one = held.firstEntry().getValue();
        // Messages that name each other have no first one.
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
            needing.computeIfPresent(before, (any, all) -> {
                all.removeIf(other -> other.id.equals(id));
                return all.isEmpty() ? null : all;
            });
        }
        early++;
        give(one, out);
    }

    private void give(Held<T> first, List<T> out) {
        Deque<Held<T>> ready = new ArrayDeque<>(List.of(first));
        for (Held<T> one = ready.poll(); one != null; one = ready.poll()) {
            held.remove(one.id);
            out.add(one.message);
            one.after.forEach(latest::remove);
            add(latest, one.id, LATEST_MAX);
            add(given, one.id, REMEMBERED_MAX);
            List<Held<T>> next = needing.remove(one.id);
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
