package dev.starling.internal.host.spi;

import dev.starling.core.Bytes;
import dev.starling.internal.host.store.LateLoad;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.internal.srp.SrpState;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import java.util.List;
import java.util.function.Consumer;

/** The part of a store that holds the state of the peer itself. What a store could not read at first is not lost, and arrives through the late receivers. */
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

    /** Sets the receiver of each later read of the packets. It runs on any thread, must not block, and can get packets that it already has. */
    void onLaterLoad(Consumer<List<SrpPacket>> receiver);

    /** Sets the receiver of the known SRP peers. The state has no packets. */
    void onLatePeers(LateLoad<SrpState> receiver);

    void onLatePeerBook(LateLoad<Bytes> receiver);
}
