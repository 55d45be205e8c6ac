package dev.starling.internal.host.store;

import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A persistent sequence of entries. Writes never wait for the disk, and {@code PeerStore.whenDurable} reports when they
 * are durable. Implementations are not thread-safe.
 */
public interface Journal {
    /** The bytes that a store may need for each entry, in addition to its content. */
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
     * Appends a non-empty entry.
     *
     * @return false if the entry was not accepted; the caller must then {@link #replace} the content
     */
    default boolean append(Bytes entry) {
        return appendGroup(List.of(entry));
    }

    /** Atomically replaces all entries by one, or by none if it is empty. */
    default void replace(Bytes entry) {
        replaceByGroup(entry.isEmpty() ? List.of() : List.of(entry));
    }

    /** Like {@link #append}, for several entries. A crash leaves all or none of them. */
    boolean appendGroup(List<Bytes> entries);

    /** Like {@link #replace}, for several entries. */
    void replaceByGroup(List<Bytes> entries);

    /** Returns the size of the entries that wait in memory for the disk, or 0 if that is unknown. It may be called on any thread. */
    default long queuedBytes() {
        return 0;
    }

    /** Makes the next commit check that the stored entries still exist and are durable, even if there is nothing to write. */
    default void verify() {}

    /** Returns whether stored entries have vanished, so that the caller must {@link #replace} the content. */
    default boolean isLost() {
        return false;
    }

    /** Returns how often stored entries have vanished. Unlike {@link #isLost}, a replacement does not reset it. */
    default long losses() {
        return 0;
    }

    /** Returns whether {@link #read} has left entries out because it could not read them. They survive a {@link #replace}. */
    default boolean hasUnread() {
        return false;
    }

    /** Reads the stored entries again, or returns empty if that still fails. It may block, and may run beside the other methods. */
    default Optional<List<Bytes>> reread() {
        return Optional.empty();
    }

    /** Records that the caller has taken over the result of {@link #reread}, so that a replacement includes it. */
    default void markRead() {}
}
