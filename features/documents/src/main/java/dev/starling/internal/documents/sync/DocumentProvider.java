package dev.starling.internal.documents.sync;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The one component that stores and replicates a document, such as an {@code OpenDocument}. */
public interface DocumentProvider {
    /**
     * Called after a transaction has changed the document, before any update listener.
     *
     * @param parts the change as updates in format 1; only a large one has several, so that it needs no single large array
     */
    void updated(List<byte[]> parts, @Nullable Object origin);

    /** Called after a transaction has held back an update, in format 1, whose dependencies are missing. */
    default void held(byte[] update, @Nullable Object origin) {}

    /**
     * Called before a local transaction that has changed something ends. An exception reverts it.
     *
     * @param addedBytes the memory that its insertions need
     * @param foreign whether it has applied an update of another client
     */
    default void approve(long addedBytes, boolean foreign) {}

    /** Returns the memory use in bytes beyond which a transaction with this origin is refused if it makes the document grow. */
    long memoryBytesMax(@Nullable Object origin);
}
