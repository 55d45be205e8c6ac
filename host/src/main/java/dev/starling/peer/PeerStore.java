package dev.starling.peer;

/**
 * The persistent storage for a peer's state: cached messages, known peers and the data of its protocols. Applications get one from
 * a {@code StateFolder}, and pass it to {@link PeerOptions#store(PeerStore)}.
 *
 * <p>A store is thread-safe, and does not block unless a method says so. It batches writes and makes them durable in the background.
 * If it can no longer write, it reports that once through its own error channel and continues in memory.
 *
 * <p>Applications do not implement this interface, and it may gain methods.
 */
public interface PeerStore extends AutoCloseable {
    /**
     * Returns the storage area with the given name, which is the same object each time. The first call for a name may
     * block.
     *
     * @param name 1 to 32 lower-case letters, digits and dashes, such as {@code kad}
     * @throws IllegalArgumentException if the name is invalid
     */
    ProtocolStore protocolStore(String name);

    /**
     * Releases the {@link ProtocolStore} with the given name. Its pending writes are still completed, and an empty one leaves
     * no trace in storage. A later call of {@link #protocolStore} may return a new object.
     */
    void releaseProtocolStore(String name);

    /**
     * Calls {@code callback} with true once all earlier writes are durable, or with false if they could not be made
     * durable. The callback may run on any thread, possibly before this method returns.
     */
    void whenDurable(java.util.function.Consumer<Boolean> callback);

    /** Makes all writes durable and closes the store. May block. */
    @Override
    void close();
}
