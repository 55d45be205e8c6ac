package dev.starling.internal.groups;

import dev.starling.core.Bytes;
import dev.starling.internal.host.spi.InternalStore;
import dev.starling.internal.host.store.LateLoad;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.internal.srp.SrpState;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import java.util.List;
import java.util.function.Consumer;

/**
 * A store with the packets and the known peers of the Stream Relay Protocol. Each store that a world creates is one. What it could not
 * read at first arrives through the late receivers.
 */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public interface GroupStore extends InternalStore {
    /**
     * Returns the groups' view of a store.
     *
     * @throws PeerException with {@code UNSUPPORTED} if Starling has not created it
     */
    static GroupStore of(PeerStore store) {
        return (GroupStore) InternalStore.of(store);
    }

    /** Loads the state of the previous run. The peer calls this once, before it starts. May block. */
    SrpState load();

    /** Stores a packet. */
    void put(SrpPacket packet);

    /** Deletes the packets with the given ids. */
    void remove(List<Bytes> packetIds);

    /** Replaces the stored list of known peers and the join counter {@code clock}. */
    void peers(List<SrpState.KnownPeer> peers, long clock);

    /** Sets the receiver of each later read of the packets. It runs on any thread, must not block, and can get packets that it already has. */
    void onLaterLoad(Consumer<List<SrpPacket>> receiver);

    /** Sets the receiver of the known peers. The state has no packets. */
    void onLatePeers(LateLoad<SrpState> receiver);
}
