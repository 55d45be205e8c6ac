package dev.starling.srp.cache;

/**
 * How long a PUBLISH lives (docs/protocol/srp.md §4). The frame has no time of origin, but a packet's id does not cover
 * its ttl: each Starling peer that hands a packet over writes what is left into it, so that all copies end together,
 * however often the packet changes hands.
 */
public final class Lifetime {
    /** In place of a ttl: the time is up. */
    static final long OVER = -1;

    /** The ttl of a packet whose publisher has set none: 6 h. */
    public static final long DEFAULT_MS = 21_600_000;

    /** How long the members of a group keep a message whose publisher has set no ttl of its own: 12 h. */
    public static final long MAX_MS = 2 * DEFAULT_MS;

    /** The longest life that a publisher can ask for: 7 days. */
    public static final long LONGEST_MS = 14 * MAX_MS;

    /** Peers outside of a packet's group keep it for 6 h at most, unless more than 12 h were asked for. */
    static final long FOREIGN_MAX_MS = DEFAULT_MS;

    private static final long MS = 1_000_000L;
    private static final long SECOND_MS = 1000;

    /**
     * From here on a ttl in a stored packet is a moment: seconds since 1970. No life is that long in milliseconds, and
     * an earlier version reads it as the longest one.
     */
    private static final long MOMENT_MIN = 1_000_000_000;

    private Lifetime() {}

    /** What a packet's ttl grants, nanoseconds. The default says that its publisher has set none, and so do 0 and what nobody can ask for. */
    public static long ns(long ttlMs) {
        return (ttlMs <= 0 || ttlMs == DEFAULT_MS || ttlMs > LONGEST_MS ? MAX_MS : ttlMs) * MS;
    }

    /** The ttl with which a packet is published: up to 6 h and beyond 12 h what was asked for, else the default. */
    public static long granted(long askedMs) {
        return askedMs <= 0 || (askedMs >= DEFAULT_MS && askedMs <= MAX_MS)
                ? DEFAULT_MS
                : Math.min(askedMs, LONGEST_MS);
    }

    /** By how much a packet outlives those with the default. */
    public static long beyondUsualNs(long ttlMs) {
        return Math.max(0, ns(ttlMs) - MAX_MS * MS);
    }

    /** The ttl of a packet that has so much less to live, or {@link #OVER}. */
    public static long aged(long ttlMs, long ageNs) {
        return ageNs < MS ? ttlMs : left((ns(ttlMs) - ageNs) / MS);
    }

    private static long left(long leftMs) {
        if (leftMs <= 0) {
            return OVER;
        }
        // By chance the rest may look like the default, which would begin anew.
        return leftMs == DEFAULT_MS ? leftMs - 1 : Math.min(leftMs, LONGEST_MS);
    }

    /** The ttl with which a state folder keeps a packet: the moment at which it ends. */
    public static long stored(long ttlMs, long epochMs) {
        long endS = (epochMs + ns(ttlMs) / MS) / SECOND_MS;
        return endS < MOMENT_MIN || endS > 0xffff_ffffL ? ttlMs : endS;
    }

    /** What is left of a stored packet's life, or {@link #OVER}. One without a moment begins anew. */
    public static long restored(long ttlMs, long epochMs) {
        return ttlMs < MOMENT_MIN ? ttlMs : left(ttlMs * SECOND_MS - epochMs);
    }
}
