package dev.starling.peer;

import dev.starling.core.Bytes;
import dev.starling.srp.SrpPacket;
import dev.starling.srp.SrpState;
import java.util.List;

/**
 * The persistent storage for a peer's state: cached messages, known peers and the data of its protocols. Applications
 * pass an implementation, such as {@code FolderStore} or the simulator's {@code MemoryStore}, to
 * {@link PeerOptions#store(PeerStore)} and do not call it themselves.
 *
 * <p>The peer calls the store from several threads, including its event loops. An implementation must therefore be
 * thread-safe and must not block unless a method allows it. It batches writes and makes them durable in the background.
 * If it can no longer write, it reports that once through its own error channel and continues in memory.
 */
public interface PeerStore extends AutoCloseable {
    /**
     * Loads the Stream Relay Protocol (SRP) state of the previous run. Called once, before the peer starts. May block.
     */
    SrpState load();

    /** Stores a packet. */
    void put(SrpPacket packet);

    /** Deletes the packets with the given ids. */
    void remove(List<Bytes> packetIds);

    /** Replaces the stored list of known SRP peers and the join counter {@code clock}. */
    void peers(List<SrpState.KnownPeer> peers, long clock);

    /**
     * Returns the stored {@code PeerBook} snapshot of known libp2p peers, or empty bytes if there is no snapshot. May
     * block.
     */
    default Bytes loadPeerBook() {
        return Bytes.EMPTY;
    }

    /**
     * Reports that the snapshot returned by {@link #loadPeerBook()} is corrupt. The store should move it aside for inspection
     * and issue a warning.
     *
     * @param reason a human-readable description of the problem
     */
    default void reportCorruptPeerBook(String reason) {}

    /** Replaces the stored snapshot of known libp2p peers. A store that does not support snapshots ignores the call. */
    default void savePeerBook(Bytes snapshot) {}

    /**
     * Returns the storage area with the given name, which is the same object each time. The first call for a name may
     * block.
     *
     * @param name 1 to 32 lower-case letters, digits and dashes, such as {@code kad}
     * @throws IllegalArgumentException if the name is invalid
     */
    default ProtocolStore protocolStore(String name) {
        return ProtocolStore.inMemory();
    }

    /**
     * Releases the {@link ProtocolStore} with the given name. Its pending writes are still completed, and an empty one leaves
     * no trace in storage. A later call of {@link #protocolStore} may return a new object.
     */
    default void releaseProtocolStore(String name) {}

    /**
     * Calls {@code callback} with true once all earlier writes are durable, or with false if they could not be made
     * durable. The callback may run on any thread, possibly before this method returns.
     */
    void whenDurable(java.util.function.Consumer<Boolean> callback);

    /** Makes all writes durable and closes the store. May block. */
    @Override
    void close();
}
