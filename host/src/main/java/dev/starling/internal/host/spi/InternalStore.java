package dev.starling.internal.host.spi;

import dev.starling.core.Bytes;
import dev.starling.internal.host.store.LateLoad;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;

/** The part of a store that holds the state of the peer itself. What a store could not read at first is not lost, and arrives through the late receiver. */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public interface InternalStore extends PeerStore {
    /**
     * Returns the internal view of a store.
     *
     * @throws PeerException with {@code UNSUPPORTED} if Starling has not created it
     */
    static InternalStore of(PeerStore store) {
        return Internals.cast(store, InternalStore.class);
    }

    /**
     * Returns the stored {@code PeerBook} snapshot of known libp2p peers, or empty bytes if there is no snapshot. May
     * block.
     */
    Bytes loadPeerBook();

    /**
     * Reports that the snapshot returned by {@link #loadPeerBook()} is corrupt. The store should move it aside for inspection
     * and issue a warning.
     *
     * @param reason a human-readable description of the problem
     */
    void reportCorruptPeerBook(String reason);

    /** Replaces the stored snapshot of known libp2p peers. */
    void savePeerBook(Bytes snapshot);

    @Override
    InternalProtocolStore protocolStore(String name);

    void onLatePeerBook(LateLoad<Bytes> receiver);
}
