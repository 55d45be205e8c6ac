package dev.starling.internal.srp.cache;

import dev.starling.core.IpAddress;
import dev.starling.internal.core.collections.Expiring;
import org.jspecify.annotations.Nullable;

/** A packet in the {@link PacketCache}. It is also a node of the {@link CacheList}s to which it belongs. */
public final class CacheEntry<P> extends Expiring {
    final P packet;

    /** The encoded size in bytes. */
    final int size;

    /** The number of bytes charged against the cache's capacity. */
    final int charge;

    final long insertedNs;

    /** The address that sent the packet, or null for a local publication or a restored packet. */
    final @Nullable IpAddress sender;

    /** Whether the packet belongs to a joined group. */
    boolean own;

    /** Whether this peer published the packet recently. */
    boolean published;

    /** Whether the packet arrived by multicast rather than by a cache comparison. */
    boolean spreading;

    /** Whether the message that begins with this packet was delivered, or refused as a replay. */
    boolean processed;

    /** The list links: the older and the younger neighbour for each slot. */
    @SuppressWarnings("unchecked")
    final @Nullable CacheEntry<P>[] links = (CacheEntry<P>[]) new CacheEntry<?>[2 * CacheList.Slot.COUNT];

    CacheEntry(
            P packet,
            int size,
            int charge,
            long order,
            long insertedNs,
            long expiresNs,
            boolean own,
            @Nullable IpAddress sender) {
        super(expiresNs, order);
        this.packet = packet;
        this.size = size;
        this.charge = charge;
        this.insertedNs = insertedNs;
        this.own = own;
        this.sender = sender;
    }
}
