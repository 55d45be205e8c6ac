package dev.starling.srp.cache;

import dev.starling.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * What the cache reads of a packet, so that it need not know what packets are.
 *
 * @param <P> packets, which do not change
 */
public interface PacketFields<P> {
    Bytes packetId(P packet);

    /** The packet or head that it follows; zero for none. */
    Bytes previousId(P packet);

    Bytes clusterId(P packet);

    Bytes subclusterId(P packet);

    /** Its place in a message: from 1 on for fragments. */
    int index(P packet);

    long ttlMs(P packet);

    /** The same packet with another ttl. */
    P withTtlMs(P packet, long ttlMs);

    /** The size of its datagram, bytes. */
    int bytes(P packet);

    /** Whether it is of the kind that is kept for others. */
    boolean isPublish(P packet);

    /** The packet with what is left of its life; null for {@link Lifetime#OVER}. */
    default @Nullable P left(P packet, long ttlMs) {
        if (ttlMs == ttlMs(packet)) {
            return packet;
        }
        return ttlMs == Lifetime.OVER ? null : withTtlMs(packet, ttlMs);
    }
}
