package dev.starling.peer.journal;

import dev.starling.core.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * A persistent sequence of entries. Writes never wait for the disk, and {@code PeerStore.whenDurable} reports when they
 * are durable. Implementations are not thread-safe.
 */
public interface Journal {
    /** The bytes that a store may need for each entry, in addition to its content. */
    int ENTRY_OVERHEAD_BYTES = 12;

    /** Implemented by a {@code ProtocolStore} that offers a journal without size limits. */
    interface Source {
        Journal journal();
    }

    /** Returns all entries, oldest first. May block while it reads a disk. */
    List<Bytes> entries();

    /** Returns whether there are no entries. May block. */
    boolean isEmpty();

    /**
     * Appends a non-empty entry.
     *
     * @return false if the entry was not accepted; the caller must then {@link #replace} the content
     */
    boolean append(Bytes entry);

    /**
     * Atomically replaces all entries by one, or by none if it is empty.
     *
     * @return false if the entry is too large for this journal, which is then unchanged
     */
    boolean replace(Bytes entry);

    /** Returns whether stored entries have vanished, so that the caller must {@link #replace} the content. */
    default boolean isLost() {
        return false;
    }

    /** Returns how often stored entries have vanished. Unlike {@link #isLost}, a replacement does not reset it. */
    default long losses() {
        return 0;
    }

    /** Returns whether {@link #entries} has left entries out because it could not read them. They survive a {@link #replace}. */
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
