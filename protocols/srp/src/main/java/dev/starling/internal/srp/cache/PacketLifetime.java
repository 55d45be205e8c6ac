package dev.starling.internal.srp.cache;

import static dev.starling.internal.core.util.Millis.SECOND_MS;
import static dev.starling.internal.core.util.Nanos.MS;

/**
 * Computes the lifetime of a PUBLISH packet (docs/protocol/srp.md §4). The frame has no creation time, but the packet
 * id does not cover the ttl. Each Starling peer that passes on a cached packet therefore writes the remaining lifetime
 * into the ttl, so that all copies expire together, however often the packet is passed on.
 */
public final class PacketLifetime {
    /** The value that replaces a ttl once the lifetime has ended. */
    static final long EXPIRED = -1;

    /** The ttl of a packet whose publisher has set none: 6 h. */
    public static final long DEFAULT_MS = 21_600_000;

    /** The time for which group members cache a message whose publisher has set no ttl: 12 h. */
    public static final long MAX_MS = 2 * DEFAULT_MS;

    /** The longest lifetime that a publisher can request: 7 days. */
    public static final long LONGEST_MS = 14 * MAX_MS;

    /**
     * The maximum time for which peers outside a packet's group cache it, unless more than 12 h were requested: 6 h.
     */
    static final long FOREIGN_MAX_MS = DEFAULT_MS;

    /**
     * The value from which the ttl of a stored packet is an absolute time in seconds since 1970. No lifetime in
     * milliseconds is this large, and an earlier version reads it as the maximum lifetime.
     */
    private static final long TIMESTAMP_MIN = 1_000_000_000;

    private PacketLifetime() {}

    /**
     * Returns the lifetime for a ttl in nanoseconds. The default value, 0 and values above the maximum all mean that
     * the publisher has set no ttl.
     */
    public static long ns(long ttlMs) {
        return (ttlMs <= 0 || ttlMs == DEFAULT_MS || ttlMs > LONGEST_MS ? MAX_MS : ttlMs) * MS;
    }

    /**
     * Returns the ttl with which a packet is published: the requested one if it is below 6 h or above 12 h (up to 7
     * days), and otherwise the default.
     */
    public static long granted(long requestedMs) {
        return requestedMs <= 0 || (requestedMs >= DEFAULT_MS && requestedMs <= MAX_MS)
                ? DEFAULT_MS
                : Math.min(requestedMs, LONGEST_MS);
    }

    /** Returns by how much a packet's lifetime exceeds the default lifetime. */
    public static long beyondUsualNs(long ttlMs) {
        return Math.max(0, ns(ttlMs) - MAX_MS * MS);
    }

    /** Returns the ttl that remains after the given age, or {@link #EXPIRED}. */
    public static long aged(long ttlMs, long ageNs) {
        return ageNs < MS ? ttlMs : remainingTtl((ns(ttlMs) - ageNs) / MS);
    }

    private static long remainingTtl(long leftMs) {
        if (leftMs <= 0) {
            return EXPIRED;
        }
        // The remainder must not equal the default value, which would restart the lifetime.
        return leftMs == DEFAULT_MS ? leftMs - 1 : Math.min(leftMs, LONGEST_MS);
    }

    /** Returns the ttl field for a packet in the state folder, which is its absolute expiry time. */
    public static long stored(long ttlMs, long epochMs) {
        long endS = (epochMs + ns(ttlMs) / MS) / SECOND_MS;
        return endS < TIMESTAMP_MIN || endS > 0xffff_ffffL ? ttlMs : endS;
    }

    /**
     * Returns the remaining ttl of a stored packet, or {@link #EXPIRED}. A packet without an absolute expiry time restarts
     * its lifetime.
     */
    public static long restored(long ttlMs, long epochMs) {
        return ttlMs < TIMESTAMP_MIN ? ttlMs : remainingTtl(ttlMs * SECOND_MS - epochMs);
    }
}
