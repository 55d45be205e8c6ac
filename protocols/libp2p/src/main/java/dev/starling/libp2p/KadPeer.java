package dev.starling.libp2p;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A peer that the DHT knows: its id and its addresses, which do not include the id. Equality depends only on the
 * peer id. Instances are immutable and thread-safe.
 */
public final class KadPeer {
    private final PeerId id;
    private final List<Multiaddr> addresses;
    /**
     * The cached hash code. Routing tables and lookups compare peers very often, and most comparisons find a
     * difference.
     */
    private final int hash;

    private @Nullable KadKey key;

    /** Creates a peer from its id and its addresses. */
    public KadPeer(PeerId id, List<Multiaddr> addresses) {
        this.id = id;
        this.addresses = List.copyOf(addresses);
        hash = id.hashCode();
    }

    /** Returns the peer's id. */
    public PeerId id() {
        return id;
    }

    /** Returns the peer's addresses, which may be empty. */
    public List<Multiaddr> addresses() {
        return addresses;
    }

    /** Implements {@link KadKey#ofPeer}. */
    KadKey key() {
        KadKey known = key;
        if (known == null) {
            known = KadKey.of(id.bytes());
            key = known;
        }
        return known;
    }

    /** Returns whether this peer has the given id. */
    public boolean is(PeerId other) {
        return hash == other.hashCode() && id.equals(other);
    }

    @Override
    public boolean equals(Object other) {
        return this == other || (other instanceof KadPeer that && hash == that.hash && id.equals(that.id));
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public String toString() {
        return id + " at " + addresses;
    }
}
