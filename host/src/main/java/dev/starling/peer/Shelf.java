package dev.starling.peer;

import dev.starling.core.Bytes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * What one protocol keeps beyond the life of its peer, under a name of its own: a set of small records, and one larger piece that is
 * replaced as a whole. Safe to use from any thread; writing never waits for a disk ({@link PeerStore#whenDurable} tells when it is
 * there).
 */
public interface Shelf {
    /** The longest record, in bytes. */
    int RECORD_BYTES_MAX = 4096;

    /** The longest whole piece, in bytes. */
    int WHOLE_BYTES_MAX = 16 << 20;

    /** The records that the last life left, oldest first, without those added or removed since. */
    List<Bytes> records();

    /**
     * Adds a record; one that is there already is not added again. Where a shelf is full the oldest go.
     *
     * @throws IllegalArgumentException for an empty one, or one beyond {@link #RECORD_BYTES_MAX}
     */
    void add(Bytes record);

    /** Takes a record out. */
    void remove(Bytes record);

    /** The whole piece as it was given last, in this life or an earlier one; empty when there is none. */
    Bytes whole();

    /**
     * Replaces the whole piece. It is durable before any record is gone that was taken out afterwards.
     *
     * @throws IllegalArgumentException beyond {@link #WHOLE_BYTES_MAX}
     */
    void whole(Bytes content);

    /** One that lives in memory, for peers without a store. */
    static Shelf inMemory() {
        return new Shelf() {
            private final Set<Bytes> records = new LinkedHashSet<>();
            private Bytes whole = Bytes.EMPTY;

            @Override
            public synchronized List<Bytes> records() {
                return List.copyOf(records);
            }

            @Override
            public synchronized void add(Bytes record) {
                records.add(checked(record));
            }

            @Override
            public synchronized void remove(Bytes record) {
                records.remove(record);
            }

            @Override
            public synchronized Bytes whole() {
                return whole;
            }

            @Override
            public synchronized void whole(Bytes content) {
                whole = checkedWhole(content);
            }
        };
    }

    /** The record, where it has a length that shelves take. */
    static Bytes checked(Bytes record) {
        if (record.isEmpty() || record.length() > RECORD_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a record has 1 to " + RECORD_BYTES_MAX + " bytes, not " + record.length());
        }
        return record;
    }

    /** The whole piece, likewise. */
    static Bytes checkedWhole(Bytes content) {
        if (content.length() > WHOLE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a shelf keeps at most " + WHOLE_BYTES_MAX + " bytes as a whole, not " + content.length());
        }
        return content;
    }
}
