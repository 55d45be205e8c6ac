package dev.starling.internal.host.store;

import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * A persistent sequence of non-empty entries. Its user calls {@link #read} once, then {@link #append} for each change, and {@link #replace}
 * with a snapshot when that is much smaller. Writes never wait for the disk: {@code PeerStore.whenDurable} reports when they are durable.
 *
 * <p>One thread at a time may change a journal. Any thread may call {@link #status} and {@link #retryRead}.
 */
public interface Journal {
    /** The bytes that a store needs for each entry, in addition to its content. */
    int ENTRY_OVERHEAD_BYTES = 12;

    /** The receiver of a journal's content. */
    @FunctionalInterface
    interface Reader {
        void onEntry(Bytes entry);

        /**
         * Called before the entries if the stored data is damaged or has been removed. The store keeps a copy of what is left.
         *
         * @param repaired whether all entries could be restored
         */
        default void onDamage(boolean repaired) {}
    }

    /**
     * The state of a journal's file.
     *
     * @param queuedBytes the size of the entries that wait in memory for the disk
     * @param lost whether stored entries have vanished since the last {@link #replace}
     * @param losses how often that has happened
     * @param unread whether {@link #read} has left entries out because it could not read them; they survive a {@link #replace}
     */
    record Status(long queuedBytes, boolean lost, long losses, boolean unread) {}

    /** Passes all entries to a reader, oldest first, and holds only one at a time. May block while it reads a disk. */
    void read(Reader reader);

    /** Returns all entries, oldest first. May block while it reads a disk. */
    default List<Bytes> entries() {
        List<Bytes> all = new ArrayList<>();
        read(all::add);
        return all;
    }

    /** Returns whether there are no entries. May block. */
    boolean isEmpty();

    /**
     * Appends entries, of which a crash leaves all or none.
     *
     * @return false if the journal is {@linkplain Status#lost lost}; the caller must then {@link #replace} the content
     */
    boolean append(List<Bytes> entries);

    default boolean append(Bytes entry) {
        return append(List.of(entry));
    }

    /**
     * Replaces the last entries by one, as far as no write has begun with them. A burst thus shrinks while it waits for the disk.
     *
     * @param count the most entries to replace; each must have been appended alone
     * @param join returns one entry with the effect of two or more; it must be brief
     * @return the bytes that the store saves
     */
    long joinLast(int count, Function<List<Bytes>, Bytes> join);

    /** Atomically replaces all entries. An empty list deletes the journal's files. */
    void replace(List<Bytes> entries);

    /** Replaces all entries by one, or by none if it is empty. */
    default void replace(Bytes entry) {
        replace(entry.isEmpty() ? List.of() : List.of(entry));
    }

    /** Makes the next commit check that the stored entries still exist and are durable, even if there is nothing to write. */
    void verify();

    Status status();

    /** Reads an {@linkplain Status#unread unread} journal again, and calls the receiver on this thread if that succeeds. May block. */
    void retryRead(LateLoad<List<Bytes>> receiver);
}
