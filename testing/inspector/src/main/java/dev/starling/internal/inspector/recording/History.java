package dev.starling.internal.inspector.recording;

/** The log of one sort of entries. */
final class History extends Log<Entry> {
    final String table;
    final String description;

    /** @param table the field of the JSON to which the entries belong */
    History(String table, String description, int max) {
        super(max);
        this.table = table;
        this.description = description;
    }
}
