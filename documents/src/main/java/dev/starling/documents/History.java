package dev.starling.documents;

import dev.starling.document.Delta;
import dev.starling.document.Document;
import dev.starling.document.SharedArray;
import dev.starling.document.SharedType;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Messages that stay, in a list of a document. Whoever comes later reads all of them, and everybody reads each after all that its author had
 * read: no answer before its question. Safe to use from any thread.
 */
public final class History {
    /** Longer than a document takes to ask a neighbour for what is missing. */
    private static final long PATIENCE_NS = 5_000_000_000L;

    private static final int UNREAD_MAX = 1_000_000;
    private static final int ID_CHARS_MAX = 64;
    private static final String ID = "id";
    private static final String AFTER = "after";

    /**
     * A message.
     *
     * @param id the same everywhere
     * @param fields as they were added
     * @param own whether it was added here, since the document was opened
     */
    public record Entry(String id, Map<String, @Nullable Object> fields, boolean own) {}

    private final OpenDocument document;
    private final SharedArray list;
    private final RandomGenerator random;
    private final Consumer<String> counts;

    // Under the document's lock.
    private final CausalOrder<Entry> order = new CausalOrder<>(PATIENCE_NS);
    private final Deque<Entry> unread = new ArrayDeque<>();
    private long nowNs;
    private long early;

    /** Under the document's lock. */
    History(OpenDocument document, SharedArray list, RandomGenerator random, Consumer<String> counts, long nowNs) {
        this.document = document;
        this.list = list;
        this.random = random;
        this.counts = counts;
        this.nowNs = nowNs;
        take(list.toList(), false);
        list.observe(change -> change.steps().forEach(step -> {
            if (step instanceof Delta.Insert insert && insert.value() instanceof List<?> values) {
                take(values, change.isLocal());
            }
        }));
    }

    /**
     * Adds a message, in values of JSON; returns its id.
     *
     * @throws IllegalArgumentException for a field that is called "id" or "after", as those are that make the order
     */
    public String add(Map<String, ?> fields) {
        if (fields.containsKey(ID) || fields.containsKey(AFTER)) {
            throw new IllegalArgumentException("the fields \"id\" and \"after\" make the order; call yours otherwise");
        }
        String id = newId();
        document.edit(open -> {
            Map<String, @Nullable Object> all = new LinkedHashMap<>(Map.of(ID, id));
            all.put(AFTER, order.latest());
            all.putAll(fields);
            list.push(all);
        });
        return id;
    }

    /**
     * The messages that were not read yet, at first all that are there. {@link OpenDocument#onChange} tells when there may be more. One whose
     * predecessor has not come within five seconds is read without it.
     */
    public List<Entry> read() {
        return document.locked((Document open) -> {
            List<Entry> all = List.copyOf(unread);
            unread.clear();
            return all;
        });
    }

    private String newId() {
        return HexFormat.of().toHexDigits(random.nextLong());
    }

    /** Other programs may put anything there; objects are messages, also without an order of their own. */
    private void take(List<?> values, boolean own) {
        for (Object value : values) {
            if (!((value instanceof SharedType type ? type.toPlain() : value) instanceof Map<?, ?> map)) {
                counts.accept("documents-no-message");
                continue;
            }
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            map.forEach((key, each) -> fields.put(String.valueOf(key), each));
            List<String> after = fields.remove(AFTER) instanceof List<?> ids
                    ? ids.stream().filter(History::isId).map(String::valueOf).toList()
                    : List.of();
            Object id = fields.remove(ID);
            Entry entry = new Entry(isId(id) ? String.valueOf(id) : "", Collections.unmodifiableMap(fields), own);
            queue(isId(id) ? order.arrived(entry.id, after, entry, nowNs) : List.of(entry));
        }
    }

    private static boolean isId(@Nullable Object id) {
        return id instanceof String text && text.length() <= ID_CHARS_MAX;
    }

    private void queue(List<Entry> entries) {
        for (; early < order.early(); early++) {
            counts.accept("documents-messages-early");
        }
        unread.addAll(entries);
        while (unread.size() > UNREAD_MAX) {
            unread.removeFirst();
            counts.accept("documents-messages-unread");
        }
    }

    /** Under the document's lock, every second; whether there is more to read. */
    boolean time(long now) {
        nowNs = now;
        List<Entry> due = order.due(now);
        queue(due);
        return !due.isEmpty();
    }
}
