package dev.starling.document;

import dev.starling.document.wire.ByteReader;
import dev.starling.document.wire.ByteWriter;
import dev.starling.document.wire.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The awareness protocol of Yjs: the ephemeral state of each client, such as its name, colour and cursor. It is not
 * part of the document, and a client that is silent for 30 seconds is removed.
 *
 * <p>The caller passes the current time in milliseconds to each call, and calls {@link #tick} every few seconds. This
 * class is not thread-safe.
 */
public final class Awareness {
    private static final long GONE_MS = 30_000;
    private static final int CLIENTS_MAX = 10_000;

    /** The clock of a client's last update and the time at which it arrived. */
    private record Told(long clock, long atMs) {}

    /**
     * The ids of the clients whose state was added, updated or removed.
     *
     * @param origin {@code "local"} for the local client, {@code "timeout"} for silent clients, and otherwise the
     *     origin that the caller passed
     * @param different true for the event that lists only actual changes, and false for the event that also lists
     *     renewals
     */
    public record News(
            List<Long> added,
            List<Long> updated,
            List<Long> removed,
            @Nullable Object origin,
            boolean different) {}

    /** A callback for changes of the awareness state. */
    @FunctionalInterface
    public interface Listener {
        /** Handles one event, on the thread that caused it. */
        void changed(News news);
    }

    private final long client;
    private final Map<Long, Map<String, @Nullable Object>> states = new LinkedHashMap<>();
    private final Map<Long, Told> told = new LinkedHashMap<>();
    private final List<Listener> listeners = new ArrayList<>();

    /** Creates an instance whose local client has an empty state. */
    public Awareness(long client, long nowMs) {
        this.client = client;
        show(Map.of(), nowMs);
    }

    /**
     * Adds a listener. It is called twice for a change: once with {@code different} set, for rendering, and once
     * without, for forwarding to other peers. The second call also reports clients that only renewed their state.
     */
    public void onChange(Listener listener) {
        listeners.add(listener);
    }

    /** Returns a copy of the current states, by client id. */
    public Map<Long, Map<String, @Nullable Object>> states() {
        return Map.copyOf(states);
    }

    /** Returns the clock of each client's last update, including the clients that have left. */
    public Map<Long, Long> clocks() {
        Map<Long, Long> clocks = new LinkedHashMap<>();
        told.forEach((who, last) -> clocks.put(who, last.clock));
        return clocks;
    }

    /** Sets the local client's state. Null announces that the client has left. */
    public void show(@Nullable Map<String, @Nullable Object> state, long nowMs) {
        Told before = told.get(client);
        Map<String, @Nullable Object> shown = states.get(client);
        told.put(client, new Told(before == null ? 0 : before.clock + 1, nowMs));
        List<Long> self = List.of(client);
        if (state == null) {
            states.remove(client);
            tell(
                    new News(List.of(), List.of(), self, "local", true),
                    new News(List.of(), List.of(), self, "local", false));
            return;
        }
        states.put(client, state);
        if (shown == null) {
            tell(
                    new News(self, List.of(), List.of(), "local", true),
                    new News(self, List.of(), List.of(), "local", false));
        } else {
            List<Long> different = Objects.equals(shown, state) ? List.of() : self;
            tell(
                    new News(List.of(), different, List.of(), "local", true),
                    new News(List.of(), self, List.of(), "local", false));
        }
    }

    /** Sets one field of the local client's state. It has no effect after the client has left. */
    public void show(String field, @Nullable Object value, long nowMs) {
        Map<String, @Nullable Object> state = states.get(client);
        if (state != null) {
            Map<String, @Nullable Object> changed = new LinkedHashMap<>(state);
            changed.put(field, value);
            show(changed, nowMs);
        }
    }

    /** Removes the states of the given clients, for example because their connection has ended. */
    public void remove(Collection<Long> clients, @Nullable Object origin, long nowMs) {
        List<Long> removed = new ArrayList<>();
        for (Long who : clients) {
            if (states.remove(who) != null) {
                removed.add(who);
                if (who == client) {
                    told.compute(client, (same, last) -> new Told(last == null ? 0 : last.clock + 1, nowMs));
                }
            }
        }
        if (!removed.isEmpty()) {
            tell(
                    new News(List.of(), List.of(), removed, origin, true),
                    new News(List.of(), List.of(), removed, origin, false));
        }
    }

    /** Renews the local state every 15 seconds, and removes clients that have been silent for 30 seconds. */
    public void tick(long nowMs) {
        Map<String, @Nullable Object> own = states.get(client);
        if (own != null && nowMs - Objects.requireNonNull(told.get(client)).atMs >= GONE_MS / 2) {
            show(own, nowMs);
        }
        List<Long> silent = new ArrayList<>();
        told.forEach((who, last) -> {
            if (who != client && nowMs - last.atMs >= GONE_MS && states.containsKey(who)) {
                silent.add(who);
            }
        });
        remove(silent, "timeout", nowMs);
    }

    /** Encodes the states of the given clients as an awareness update. */
    public byte[] encode(Collection<Long> clients) {
        ByteWriter out = new ByteWriter();
        List<Long> known = clients.stream().filter(told::containsKey).toList();
        out.varUint(known.size());
        for (Long who : known) {
            out.varUint(who);
            out.varUint(Objects.requireNonNull(told.get(who)).clock);
            out.string(Json.write(states.get(who)));
        }
        return out.toBytes();
    }

    /**
     * Applies a remote awareness update. For each client, the state with the higher clock wins.
     *
     * @throws dev.starling.document.wire.MalformedUpdate if the bytes are not an awareness update
     */
    public void apply(byte[] update, @Nullable Object origin, long nowMs) {
        ByteReader in = new ByteReader(update);
        List<Long> added = new ArrayList<>();
        List<Long> updated = new ArrayList<>();
        List<Long> different = new ArrayList<>();
        List<Long> removed = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            long who = in.varUint();
            long clock = in.varUint();
            Map<String, @Nullable Object> state = state(Json.parse(in.string()));
            Told last = told.get(who);
            long known = last == null ? 0 : last.clock;
            boolean leaves = clock == known && state == null && states.containsKey(who);
            if ((clock <= known && !leaves) || (last == null && told.size() >= CLIENTS_MAX)) {
                continue;
            }
            Map<String, @Nullable Object> before = states.get(who);
            if (state != null) {
                states.put(who, state);
            } else if (who == client && before != null) {
                // Another peer cannot remove the local client. The higher clock makes the next update override the
                // removal.
                clock++;
            } else {
                states.remove(who);
            }
            told.put(who, new Told(clock, nowMs));
            if (state == null) {
                if (last != null) {
                    removed.add(who);
                }
            } else if (last == null) {
                added.add(who);
            } else {
                updated.add(who);
                if (!state.equals(before)) {
                    different.add(who);
                }
            }
        }
        tell(new News(added, different, removed, origin, true), new News(added, updated, removed, origin, false));
    }

    @SuppressWarnings("unchecked") // JSON objects have string keys.
    private static @Nullable Map<String, @Nullable Object> state(@Nullable Object json) {
        // A state that is not an object counts as an empty object.
        return json == null ? null : json instanceof Map<?, ?> map ? (Map<String, @Nullable Object>) map : Map.of();
    }

    private void tell(News different, News all) {
        for (News news : List.of(different, all)) {
            if (!news.added.isEmpty() || !news.updated.isEmpty() || !news.removed.isEmpty()) {
                List.copyOf(listeners).forEach(listener -> listener.changed(news));
            }
        }
    }
}
