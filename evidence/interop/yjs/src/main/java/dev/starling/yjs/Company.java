package dev.starling.yjs;

import static dev.starling.yjs.Language.list;
import static dev.starling.yjs.Language.number;
import static dev.starling.yjs.Language.object;
import static dev.starling.yjs.Language.text;

import dev.starling.document.Awareness;
import dev.starling.document.Document;
import dev.starling.document.MalformedUpdate;
import dev.starling.document.Position;
import dev.starling.document.SharedType;
import dev.starling.document.UndoHistory;
import dev.starling.internal.documents.rooms.SyncMessages;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What surrounds a document: positions, taking back, who is there, and the messages between two copies. */
final class Company {
    private static final long SYNC = 0;
    private static final int STEP_MS = 3000;

    private Company() {}

    static Map<String, @Nullable Object> positions(Map<String, @Nullable Object> given) {
        Document document = Vectors.opened(given, 0, true);
        document.apply(Vectors.unhex(given.get("before")));
        List<Position> positions = new ArrayList<>();
        for (Object each : list(given.get("marks"))) {
            Map<String, @Nullable Object> mark = object(each);
            SharedType type = Language.at(document, list(mark.get("path")));
            positions.add(Position.at(type, number(mark.get("index")), number(mark.get("assoc")) < 0));
        }
        document.apply(Vectors.unhex(given.get("later")));
        List<@Nullable Object> after = new ArrayList<>();
        for (Position position : positions) {
            Optional<Position.Location> place = position.resolve(document);
            after.add(place.map(at -> Map.of("index", (long) at.index(), "assoc", position.sticksToLeft() ? -1L : 0L))
                    .orElse(null));
        }
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        out.put(
                "hex",
                positions.stream().map(each -> Vectors.hex(each.toBytes())).toList());
        out.put("after", after);
        return out;
    }

    static Map<String, @Nullable Object> undo(Map<String, @Nullable Object> given) {
        Document document =
                Vectors.opened(given, ((Number) Objects.requireNonNull(given.get("client"))).longValue(), true);
        List<SharedType> scope = list(given.get("roots")).stream()
                .map(name -> Language.root(document, text(name)))
                .toList();
        boolean overwritesRemoteEntries =
                Boolean.TRUE.equals(object(given.get("opts")).get("ignoreRemoteMapChanges"));
        UndoHistory history = new UndoHistory(
                document,
                scope,
                UndoHistory.Options.DEFAULT.captureTimeoutMs(0).overwritesRemoteEntries(overwritesRemoteEntries),
                () -> 0);
        List<String> emitted = new ArrayList<>();
        document.onUpdate((update, origin) -> {
            if (!"remote".equals(origin)) {
                emitted.add(Vectors.hex(update));
            }
        });
        List<Object> updates = new ArrayList<>();
        List<Object> dumps = new ArrayList<>();
        for (Object each : list(given.get("steps"))) {
            Map<String, @Nullable Object> step = object(each);
            emitted.clear();
            switch (text(step.get("do"))) {
                case "do" -> Language.transact(document, step.get("ops"));
                case "remote" -> document.apply(Vectors.unhex(step.get("x")), "remote");
                case "undo" -> history.undo();
                case "redo" -> history.redo();
                default -> throw new IllegalArgumentException("no such step: " + step);
            }
            updates.add(List.copyOf(emitted));
            dumps.add(Language.dump(document, given.get("roots")));
        }
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        out.put("u", updates);
        out.put("dump", dumps);
        return out;
    }

    static Optional<Map<String, @Nullable Object>> sync(Map<String, @Nullable Object> given) {
        byte[] frame = Vectors.unhex(given.get("in"));
        if (frame[0] != SYNC) {
            return Optional.empty();
        }
        Document document = Vectors.opened(given, 0, true);
        document.apply(Vectors.unhex(given.get("before")));
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        out.put("reply", null);
        try {
            SyncMessages.handle(Arrays.copyOfRange(frame, 1, frame.length), document, "remote")
                    .ifPresent(reply -> out.put("reply", "00" + Vectors.hex(reply)));
        } catch (MalformedUpdate logged) {
            // The connection stays.
        }
        out.put("dump", Language.dump(document, given.get("roots")));
        return Optional.of(out);
    }

    /** Each participant has a clock that the steps advance. Presence is checked every three seconds. */
    static Map<String, @Nullable Object> awareness(Map<String, @Nullable Object> given) {
        long[] now = {1_000_000_000_000L};
        List<Awareness> all = new ArrayList<>();
        List<Object> events = new ArrayList<>();
        for (Object client : list(given.get("clients"))) {
            int at = all.size();
            Awareness one = new Awareness(((Number) Objects.requireNonNull(client)).longValue(), now[0]);
            one.onChange(news -> events.add(event(at, news)));
            all.add(one);
        }
        long began = now[0];
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        List<@Nullable Object> messages = new ArrayList<>();
        List<Object> told = new ArrayList<>();
        List<Object> states = new ArrayList<>();
        List<Object> clocks = new ArrayList<>();
        for (Object each : list(given.get("steps"))) {
            Map<String, @Nullable Object> step = object(each);
            events.clear();
            int at = number(step.get("at"));
            pass(step, began, now, all);
            String message = null;
            if (step.get("from") != null) {
                int from = number(step.get("from"));
                long client = ((Number) Objects.requireNonNull(
                                list(given.get("clients")).get(from)))
                        .longValue();
                message = Vectors.hex(all.get(from).encode(List.of(client)));
            }
            act(step, all.get(at), message == null ? step.get("x") : message, now[0]);
            messages.add(message);
            told.add(List.copyOf(events));
            states.add(all.stream().map(awareness -> rows(awareness.states())).toList());
            clocks.add(all.stream().map(awareness -> rows(awareness.clocks())).toList());
        }
        out.put("x", messages);
        out.put("events", told);
        out.put("states", states);
        out.put("clocks", clocks);
        return out;
    }

    private static void pass(Map<String, @Nullable Object> step, long began, long[] now, List<Awareness> all) {
        if (step.get("t") != null) {
            long until = now[0] + Language.wideNumber(step.get("t"));
            for (long next = began + ((now[0] - began) / STEP_MS + 1) * STEP_MS; next <= until; next += STEP_MS) {
                now[0] = next;
                all.forEach(awareness -> awareness.tick(now[0]));
            }
            now[0] = until;
        }
    }

    private static void act(Map<String, @Nullable Object> step, Awareness one, @Nullable Object received, long nowMs) {
        if (step.containsKey("set")) {
            one.setLocalState(step.get("set") == null ? null : object(step.get("set")), nowMs);
        }
        if (step.get("field") != null) {
            one.setLocalStateField(
                    text(list(step.get("field")).get(0)),
                    list(step.get("field")).get(1),
                    nowMs);
        }
        if (step.get("remove") != null) {
            List<Long> gone = new ArrayList<>();
            list(step.get("remove")).forEach(who -> gone.add(((Number) Objects.requireNonNull(who)).longValue()));
            one.remove(gone, "test", nowMs);
        }
        if (received != null) {
            one.apply(Vectors.unhex(received), "remote", nowMs);
        }
    }

    private static List<Object> rows(Map<Long, ?> byClient) {
        List<Object> rows = new ArrayList<>();
        new TreeMap<>(byClient).forEach((client, value) -> rows.add(List.of(client, value)));
        return rows;
    }

    private static Map<String, @Nullable Object> event(int at, Awareness.Event news) {
        Map<String, @Nullable Object> event = new LinkedHashMap<>();
        event.put("at", (long) at);
        event.put("event", news.changed() ? "change" : "update");
        event.put("added", news.added());
        event.put("updated", news.updated());
        event.put("removed", news.removed());
        event.put("origin", news.origin());
        return event;
    }
}
