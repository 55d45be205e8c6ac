package dev.starling.internal.srp.sending;

/**
 * The priority class of a datagram in the {@link SendQueue}. The first class is sent first, and the last is dropped
 * first.
 */
public enum SendClass {
    /**
     * Responses, pings, JOINs, introductions, summaries and queries. They are small, and all other traffic depends on
     * them.
     */
    CONTROL,
    /** Messages to one peer. */
    STREAM,
    /** Single-packet messages that are multicast through the network. */
    PUBLISH,
    /** Fragments of a large multicast message, which must not delay short messages. */
    FRAGMENT,
    /** Packets pushed after a cache comparison, which are numerous and not urgent. */
    SYNC,
    /**
     * A single byte that opens a NAT mapping to a random port (docs/protocol/srp.md §6). This class also has its own
     * rate limit.
     */
    OPENER;

    private static final SendClass[] ALL = values();

    /** The number of classes. */
    static final int COUNT = ALL.length;

    /**
     * Returns whether this class is subject to the {@link CongestionController} of its path. Packets that measure or maintain the path
     * are not.
     */
    boolean isPaced() {
        return this != CONTROL && this != OPENER;
    }

    public static SendClass of(int ordinal) {
        return ALL[ordinal];
    }
}
