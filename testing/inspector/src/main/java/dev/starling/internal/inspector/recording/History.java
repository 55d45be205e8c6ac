package dev.starling.internal.inspector.recording;

import java.util.ArrayDeque;
import java.util.Deque;

/** The latest entries of one sort, with the number of older ones that were dropped. */
final class History {
    final String table;
    final String description;
    final Deque<Entry> entries = new ArrayDeque<>();
    private final int max;
    long dropped;

    /** @param table the field of the JSON to which the entries belong */
    History(String table, String description, int max) {
        this.table = table;
        this.description = description;
        this.max = max;
    }

    <T extends Entry> T add(T entry) {
        if (entries.size() == max) {
            entries.removeFirst();
            dropped++;
        }
        entries.addLast(entry);
        return entry;
    }
}
