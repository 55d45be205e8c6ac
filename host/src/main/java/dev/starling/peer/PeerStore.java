package dev.starling.peer;

import dev.starling.core.Bytes;
import dev.starling.srp.SrpPacket;
import dev.starling.srp.SrpState;
import java.util.List;

/**
 * Where a peer's state outlives it. Called from the peer's loop: no method blocks on a disk; writes are grouped and
 * made durable behind. A store that cannot write any more says so once through its own channel and goes on in memory.
 */
public interface PeerStore extends AutoCloseable {
    /** The state of the last life; called once, before the peer starts. May block. */
    SrpState load();

    /** Keeps a packet. */
    void put(SrpPacket packet);

    /** Lets packets go. */
    void remove(List<Bytes> packetIds);

    /** Keeps the list of known peers and the join counter in place of the one before. */
    void peers(List<SrpState.KnownPeer> peers, long clock);

    /** What the last life knew of libp2p peers, a {@code PeerBook}'s snapshot; empty when there is none. May block. */
    default Bytes book() {
        return Bytes.EMPTY;
    }

    /**
     * What {@link #book()} returned is no book of peers: puts it aside, so that it is not lost for those who look into it,
     * and warns.
     *
     * @param reason for people
     */
    default void bookUnusable(String reason) {}

    /** Keeps what is known of libp2p peers in place of what was before. A store without room for it ignores it. */
    default void book(Bytes snapshot) {}

    /**
     * What a protocol keeps here under its name; the same object for the same name. May block when it is asked for first.
     *
     * @param name 1 to 32 small letters, digits and dashes, such as {@code kad}
     * @throws IllegalArgumentException for another name
     */
    default Shelf shelf(String name) {
        return Shelf.inMemory();
    }

    /**
     * A shelf is not used any more until it is asked for again, and may be another object then. What it was given is still written; an empty
     * one leaves nothing behind.
     */
    default void putAway(String name) {}

    /**
     * Calls back once everything handed over before is durable: true, or false when it could not be made so. On any
     * thread, possibly at once.
     */
    void whenDurable(java.util.function.Consumer<Boolean> callback);

    /** Makes everything durable and closes. May block. */
    @Override
    void close();
}
