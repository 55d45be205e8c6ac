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
 * Who is here, and what each shows of himself: a name, a colour, where his cursor is. Not a part of the document; who says nothing for 30
 * seconds is gone. The time is whoever's who calls: {@link #tick} every few seconds, and each call tells what it is.
 */
public final class Awareness {
    private static final long GONE_MS = 30_000;
    private static final int CLIENTS_MAX = 10_000;

    /** Somebody's state as it was told last; null when he has left. */
    private record Told(long clock, long atMs) {}

    /**
     * What has changed, by client.
     *
     * @param origin {@code local} for oneself, {@code timeout} for those who fell silent, otherwise what was given
     * @param different whether something is other than before; if not, it was only said again
     */
    public record News(
            List<Long> added,
            List<Long> updated,
            List<Long> removed,
            @Nullable Object origin,
            boolean different) {}

    /** Takes what changes. What is not only different but also to be passed on comes with {@code different} false. */
    @FunctionalInterface
    public interface Listener {
        void changed(News news);
    }

    private final long client;
    private final Map<Long, Map<String, @Nullable Object>> states = new LinkedHashMap<>();
    private final Map<Long, Told> told = new LinkedHashMap<>();
    private final List<Listener> listeners = new ArrayList<>();

    /** One who is here and says nothing of himself yet. */
    public Awareness(long client, long nowMs) {
        this.client = client;
        show(Map.of(), nowMs);
    }

    /**
     * Tells of each change twice: once where something is different, for whoever draws it, and once for whoever passes it on, also where
     * somebody has only said that he is still here.
     */
    public void onChange(Listener listener) {
        listeners.add(listener);
    }

    /** What everybody shows, by client. */
    public Map<Long, Map<String, @Nullable Object>> states() {
        return Map.copyOf(states);
    }

    /** The number of each one's last word, by client; also of those who have left. */
    public Map<Long, Long> clocks() {
        Map<Long, Long> clocks = new LinkedHashMap<>();
        told.forEach((who, last) -> clocks.put(who, last.clock));
        return clocks;
    }

    /** Shows this of oneself; null to leave. */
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

    /** Changes one field of what is shown; nothing for one who has left. */
    public void show(String field, @Nullable Object value, long nowMs) {
        Map<String, @Nullable Object> state = states.get(client);
        if (state != null) {
            Map<String, @Nullable Object> changed = new LinkedHashMap<>(state);
            changed.put(field, value);
            show(changed, nowMs);
        }
    }

    /** Takes out those whose connection has ended. */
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

    /** Says again that one is here, every 15 seconds, and takes out who has not said so for 30. */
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

    /** What these show, for others. */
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
     * Takes in what others say of themselves and of each other; the newer word counts.
     *
     * @throws dev.starling.document.wire.MalformedUpdate when it is nothing of the kind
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
                // Nobody else says that we have left: the next word says that we have not.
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

    @SuppressWarnings("unchecked") // objects of JSON have texts as keys
    private static @Nullable Map<String, @Nullable Object> state(@Nullable Object json) {
        // What is no object is shown as one without fields.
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
