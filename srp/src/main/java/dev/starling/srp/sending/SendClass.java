package dev.starling.srp.sending;

/** What a datagram is to the {@link SendQueue}; the first class goes first, the last is dropped first. */
public enum SendClass {
    /** Answers, pings, joins, introductions, summaries, queries: small, and everything else depends on them. */
    CONTROL,
    /** Messages to one peer. */
    STREAM,
    /** Messages to all peers, on their way through the network. */
    PUBLISH,
    /** The same where they are parts of a large one, for which no word has to wait. */
    FRAGMENT,
    /** Packets handed over after a comparison of caches: many, and patient. */
    SYNC,
    /** One byte to a random port, to open it (docs/protocol/srp.md §6). Has a budget of its own besides. */
    OPENER;

    private static final SendClass[] ALL = values();

    /** How many there are. */
    static final int COUNT = ALL.length;

    /** Whether it waits for the {@link Pace} of its path; what measures and keeps the path does not. */
    boolean isPaced() {
        return this != CONTROL && this != OPENER;
    }

    public static SendClass of(int ordinal) {
        return ALL[ordinal];
    }
}
