package dev.starling.srp.cache;

import dev.starling.core.IpAddress;
import dev.starling.tables.Expiring;
import org.jspecify.annotations.Nullable;

/** A packet in the {@link PacketCache}, a link in the {@link CacheList}s that it belongs to. */
public final class CacheEntry<P> extends Expiring {
    final P packet;

    /** Encoded size, bytes. */
    final int size;

    /** What it takes of the cache's room, bytes. */
    final int charge;

    final long insertedNs;

    /** The address that handed it over; null for own publications and restored packets. */
    final @Nullable IpAddress sender;

    /** Whether it belongs to a group that we have joined. */
    boolean own;

    /** Whether this peer has published it lately. */
    boolean published;

    /** Whether it was spreading when it came, not handed over. */
    boolean spreading;

    /** Neighbours in the lists: older and younger one for each slot. */
    @SuppressWarnings("unchecked")
    final @Nullable CacheEntry<P>[] around = (CacheEntry<P>[]) new CacheEntry<?>[2 * CacheList.Slot.COUNT];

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
