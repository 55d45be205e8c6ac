package dev.starling.kad.wire;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A peer as messages name it: who it is, and where it may be reached, without its id. Two are equal that name the same peer. */
public final class KadPeer {
    private final PeerId id;
    private final List<Multiaddr> addresses;
    /** Kept here since tables and lookups compare peers all the time, most of them different ones. */
    private final int hash;

    private @Nullable KadKey key;

    public KadPeer(PeerId id, List<Multiaddr> addresses) {
        this.id = id;
        this.addresses = List.copyOf(addresses);
        hash = id.hashCode();
    }

    public PeerId id() {
        return id;
    }

    public List<Multiaddr> addresses() {
        return addresses;
    }

    /** Its place in the network. */
    public KadKey key() {
        KadKey known = key;
        if (known == null) {
            known = KadKey.of(id.bytes());
            key = known;
        }
        return known;
    }

    /** Whether this is the peer with that id. */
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
