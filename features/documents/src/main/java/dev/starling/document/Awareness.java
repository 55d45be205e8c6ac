package dev.starling.document;

import dev.starling.internal.core.util.Callbacks;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.internal.documents.wire.Json;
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
    private static final long TIMEOUT_MS = 30_000;
    private static final int CLIENTS_MAX = 10_000;

    /** The clock of a client's last update and the time at which it arrived. */
    private record LastUpdate(long clock, long atMs) {}

    /**
     * The ids of the clients whose state was added, updated or removed.
     *
     * @param origin {@code "local"} for the local client, {@code "timeout"} for silent clients, and otherwise the
     *     origin that the caller passed
     * @param changed true for the event that lists only actual changes, and false for the event that also lists
     *     renewals
     */
    public record Event(
            List<Long> added,
            List<Long> updated,
            List<Long> removed,
            @Nullable Object origin,
            boolean changed) {}

    /** A callback for changes of the awareness state. */
    @FunctionalInterface
    public interface Listener {
        /** Handles one event, on the thread that caused it. */
        void changed(Event event);
    }

    private final long client;
    private final Map<Long, Map<String, @Nullable Object>> states = new LinkedHashMap<>();
    private final Map<Long, LastUpdate> lastUpdates = new LinkedHashMap<>();
    private final List<Listener> listeners = new ArrayList<>();

    /** Creates an instance whose local client has an empty state. */
    public Awareness(long client, long nowMs) {
        this.client = client;
        setLocalState(Map.of(), nowMs);
    }

    /**
     * Adds a listener. It is called twice for a change: once with {@code changed} set, for rendering, and once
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
        lastUpdates.forEach((clientId, last) -> clocks.put(clientId, last.clock));
        return clocks;
    }

    /**
     * Sets the local client's state. Null announces that the client has left.
     *
     * @throws IllegalArgumentException if JSON cannot carry a value exactly
     */
    public void setLocalState(@Nullable Map<String, @Nullable Object> state, long nowMs) {
        showConverted(state == null ? null : LocalValues.formats(state), nowMs);
    }

    private void showConverted(@Nullable Map<String, @Nullable Object> state, long nowMs) {
        LastUpdate before = lastUpdates.get(client);
        Map<String, @Nullable Object> shown = states.get(client);
        lastUpdates.put(client, new LastUpdate(before == null ? 0 : before.clock + 1, nowMs));
        List<Long> self = List.of(client);
        if (state == null) {
            states.remove(client);
            notifyListeners(
                    new Event(List.of(), List.of(), self, "local", true),
                    new Event(List.of(), List.of(), self, "local", false));
            return;
        }
        states.put(client, state);
        if (shown == null) {
            notifyListeners(
                    new Event(self, List.of(), List.of(), "local", true),
                    new Event(self, List.of(), List.of(), "local", false));
        } else {
            List<Long> different = Objects.equals(shown, state) ? List.of() : self;
            notifyListeners(
                    new Event(List.of(), different, List.of(), "local", true),
                    new Event(List.of(), self, List.of(), "local", false));
        }
    }

    /** Sets one field of the local client's state. It has no effect after the client has left. */
    public void setLocalStateField(String field, @Nullable Object value, long nowMs) {
        Map<String, @Nullable Object> state = states.get(client);
        if (state != null) {
            Map<String, @Nullable Object> changed = new LinkedHashMap<>(state);
            changed.put(field, value);
            setLocalState(changed, nowMs);
        }
    }

    /** Removes the states of the given clients, for example because their connection has ended. */
    public void remove(Collection<Long> clients, @Nullable Object origin, long nowMs) {
        List<Long> removed = new ArrayList<>();
        for (Long clientId : clients) {
            if (states.remove(clientId) != null) {
                removed.add(clientId);
                if (clientId == client) {
                    lastUpdates.compute(
                            client, (same, last) -> new LastUpdate(last == null ? 0 : last.clock + 1, nowMs));
                }
            }
        }
        if (!removed.isEmpty()) {
            notifyListeners(
                    new Event(List.of(), List.of(), removed, origin, true),
                    new Event(List.of(), List.of(), removed, origin, false));
        }
    }

    /** Renews the local state every 15 seconds, and removes clients that have been silent for 30 seconds. */
    public void tick(long nowMs) {
        Map<String, @Nullable Object> own = states.get(client);
        if (own != null && nowMs - Objects.requireNonNull(lastUpdates.get(client)).atMs >= TIMEOUT_MS / 2) {
            setLocalState(own, nowMs);
        }
        List<Long> silent = new ArrayList<>();
        lastUpdates.forEach((clientId, last) -> {
            if (clientId != client && nowMs - last.atMs >= TIMEOUT_MS && states.containsKey(clientId)) {
                silent.add(clientId);
            }
        });
        remove(silent, "timeout", nowMs);
    }

    /** Encodes the states of the given clients as an awareness update. */
    public byte[] encode(Collection<Long> clients) {
        ByteWriter out = new ByteWriter();
        List<Long> known = clients.stream().filter(lastUpdates::containsKey).toList();
        out.varUint(known.size());
        for (Long clientId : known) {
            out.varUint(clientId);
            out.varUint(Objects.requireNonNull(lastUpdates.get(clientId)).clock);
            out.string(Json.write(states.get(clientId)));
        }
        return out.toBytes();
    }

    /**
     * Applies a remote awareness update. For each client, the state with the higher clock wins.
     *
     * @throws MalformedUpdate if the bytes are not an awareness update
     */
    public void apply(byte[] update, @Nullable Object origin, long nowMs) {
        ByteReader in = new ByteReader(update);
        List<Long> added = new ArrayList<>();
        List<Long> updated = new ArrayList<>();
        List<Long> different = new ArrayList<>();
        List<Long> removed = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            long clientId = in.varUint();
            long clock = in.varUint();
            Map<String, @Nullable Object> state = state(Json.parse(in.string()));
            LastUpdate last = lastUpdates.get(clientId);
            long known = last == null ? 0 : last.clock;
            boolean leaves = clock == known && state == null && states.containsKey(clientId);
            if ((clock <= known && !leaves) || (last == null && lastUpdates.size() >= CLIENTS_MAX)) {
                continue;
            }
            Map<String, @Nullable Object> before = states.get(clientId);
            if (state != null) {
                states.put(clientId, state);
            } else if (clientId == client && before != null) {
                // Another peer cannot remove the local client. The higher clock makes the next update override the
                // removal.
                clock++;
            } else {
                states.remove(clientId);
            }
            lastUpdates.put(clientId, new LastUpdate(clock, nowMs));
            if (state == null) {
                if (last != null) {
                    removed.add(clientId);
                }
            } else if (last == null) {
                added.add(clientId);
            } else {
                updated.add(clientId);
                if (!state.equals(before)) {
                    different.add(clientId);
                }
            }
        }
        notifyListeners(
                new Event(added, different, removed, origin, true), new Event(added, updated, removed, origin, false));
    }

    @SuppressWarnings("unchecked") // JSON objects have string keys.
    private static @Nullable Map<String, @Nullable Object> state(@Nullable Object json) {
        // A state that is not an object counts as an empty object.
        return json == null ? null : json instanceof Map<?, ?> map ? (Map<String, @Nullable Object>) map : Map.of();
    }

    private void notifyListeners(Event different, Event all) {
        for (Event event : List.of(different, all)) {
            if (!event.added.isEmpty() || !event.updated.isEmpty() || !event.removed.isEmpty()) {
                Callbacks.forEach(List.copyOf(listeners), listener -> listener.changed(event));
            }
        }
    }
}
