package dev.starling.documents;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.document.Change;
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
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A persistent log of messages in a document's list, read in causal order: each message follows all messages that its
 * author had read. A peer that joins later reads all of them. This class is thread-safe, and its methods block only on
 * the document's lock.
 */
public final class History {
    /** The time that a message waits for its predecessors. A document requests missing updates sooner than this. */
    private static final long PREDECESSOR_TIMEOUT_NS = 5_000_000_000L;

    /** The number of concurrent messages that may lie between a deleted predecessor and its successor. */
    private static final int CONCURRENT_MAX = 32;

    private static final int UNREAD_MAX = 1_000_000;
    private static final int ID_CHARS_MAX = 64;
    private static final String ID = "id";
    private static final String AFTER = "after";

    /**
     * A message.
     *
     * @param id the id of the message, which is the same on all peers
     * @param fields the fields that the author added
     * @param own whether this peer added it since the document was opened
     */
    public record Entry(String id, Map<String, @Nullable Object> fields, boolean own) {}

    private final OpenDocument document;
    private final RandomGenerator random;
    private final ProblemReporter problems;

    // The document's lock guards the following fields.
    private SharedArray list;
    private final CausalOrder<Entry> order = new CausalOrder<>(PREDECESSOR_TIMEOUT_NS);
    private final Deque<Entry> unread = new ArrayDeque<>();
    private long nowNs;
    private long early;

    /** The caller holds the document's lock. */
    History(OpenDocument document, SharedArray list, RandomGenerator random, ProblemReporter problems, long nowNs) {
        this.document = document;
        this.list = list;
        this.random = random;
        this.problems = problems;
        this.nowNs = nowNs;
        take(list.toList(), 0, false);
        list.observe(this::onChange);
    }

    /** Continues with the list of a rebuilt document, and queues the messages that the earlier list lacked. The caller holds the lock. */
    void replaceList(SharedArray rebuilt) {
        list = rebuilt;
        long index = 0;
        for (Object value : rebuilt.toList()) {
            if (value instanceof Map<?, ?> map && map.get(ID) instanceof String id && !order.isKnown(id)) {
                take(List.of(value), index, false);
            }
            index++;
        }
        rebuilt.observe(this::onChange);
    }

    private void onChange(Change change) {
        long index = 0;
        for (Delta step : change.delta()) {
            if (step instanceof Delta.Retain retain) {
                index += retain.length();
            } else if (step instanceof Delta.Insert insert && insert.value() instanceof List<?> values) {
                take(values, index, change.isLocal());
                index += values.size();
            }
        }
    }

    /**
     * Adds a message whose fields are JSON values, and returns its id.
     *
     * @throws IllegalArgumentException if a field is named "id" or "after", which are reserved, or has an unsupported
     *     value
     */
    public String add(Map<String, ?> fields) {
        if (fields.containsKey(ID) || fields.containsKey(AFTER)) {
            throw new IllegalArgumentException(
                    "the field names \"id\" and \"after\" are reserved for ordering; use other names");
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
     * Returns the unread messages, which at first are all messages. {@link OpenDocument#onChange} signals that there
     * may be more. A message whose predecessor has not arrived within five seconds is returned without it. One whose
     * predecessor was deleted from the list does not wait.
     */
    public List<Entry> readNew() {
        return document.locked((Document open) -> {
            List<Entry> all = List.copyOf(unread);
            unread.clear();
            return all;
        });
    }

    private String newId() {
        return HexFormat.of().toHexDigits(random.nextLong());
    }

    /**
     * Queues new list elements. Other programs may insert anything, so every object counts as a message, even without
     * ordering fields.
     */
    private void take(List<?> values, long firstIndex, boolean own) {
        long next = firstIndex;
        for (Object value : values) {
            long index = next++;
            if (!((value instanceof SharedType type ? type.toPlain() : value) instanceof Map<?, ?> map)) {
                problems.count("no-message");
                continue;
            }
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            map.forEach((key, each) -> fields.put(String.valueOf(key), each));
            List<String> after = fields.remove(AFTER) instanceof List<?> ids
                    ? ids.stream().filter(History::isId).map(String::valueOf).toList()
                    : List.of();
            // A message is appended after its predecessors, and a deleted element has lost its id.
            if (!after.stream().allMatch(order::isKnown) && CRDT.followsDeletion(list, index, CONCURRENT_MAX)) {
                after = after.stream().filter(order::isKnown).toList();
            }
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
            problems.report(ProblemReporter.Kind.MESSAGES_EARLY);
        }
        unread.addAll(entries);
        while (unread.size() > UNREAD_MAX) {
            unread.removeFirst();
            problems.report(ProblemReporter.Kind.MESSAGES_UNREAD);
        }
    }

    /**
     * Delivers the messages whose wait has timed out, and returns whether there were any. It runs every second under
     * the document's lock.
     */
    boolean tick(long now) {
        nowNs = now;
        List<Entry> due = order.due(now);
        queue(due);
        return !due.isEmpty();
    }
}
