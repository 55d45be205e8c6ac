package dev.starling.internal.srp.cache;

import dev.starling.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Gives the cache access to the fields of a packet, so that it does not depend on the packet type.
 *
 * @param <P> the packet type, which must be immutable
 */
public interface PacketFields<P> {
    Bytes packetId(P packet);

    /** Returns the id of the preceding packet or head, or zero if there is no predecessor. */
    Bytes previousId(P packet);

    Bytes clusterId(P packet);

    Bytes subclusterId(P packet);

    /** Returns the packet's index in its message. Fragments start at 1. */
    int index(P packet);

    long ttlMs(P packet);

    /** Returns a copy of the packet with the given ttl. */
    P withTtlMs(P packet, long ttlMs);

    /** Returns the size of the packet's datagram in bytes. */
    int bytes(P packet);

    /** Returns whether the packet is a PUBLISH, the only type that is cached. */
    boolean isPublish(P packet);

    /** Returns the packet with the given remaining ttl, or null for {@link PacketLifetime#EXPIRED}. */
    default @Nullable P withRemainingTtl(P packet, long ttlMs) {
        if (ttlMs == ttlMs(packet)) {
            return packet;
        }
        return ttlMs == PacketLifetime.EXPIRED ? null : withTtlMs(packet, ttlMs);
    }
}
