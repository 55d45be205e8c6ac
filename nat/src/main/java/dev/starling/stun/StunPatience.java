package dev.starling.stun;

/**
 * How often a request is sent over UDP, and when it is given up.
 *
 * @param firstNs from the first to the second time
 * @param growth how many times longer each further pause is than the one before
 * @param sends how often in all, at least 1
 * @param lastNs how long to wait after the last time
 */
public record StunPatience(long firstNs, int growth, int sends, long lastNs) {
    private static final long MS = 1_000_000L;

    /** RFC 8489 §6.2.1: given up after 39.5 s. */
    public static final StunPatience STANDARD = new StunPatience(500 * MS, 2, 7, 8000 * MS);

    /** For questions whose answer may be silence: given up after 1.25 s. */
    public static final StunPatience SHORT = new StunPatience(250 * MS, 1, 4, 500 * MS);

    public StunPatience {
        if (firstNs < 1 || growth < 1 || sends < 1 || lastNs < 1) {
            throw new IllegalArgumentException("no patience: " + sends + " times, first after " + firstNs + " ns");
        }
    }

    /** How long to wait after a request was sent so often. */
    long afterNs(int sent) {
        if (sent >= sends) {
            return lastNs;
        }
        long pause = firstNs;
        for (int i = 1; i < sent; i++) {
            pause *= growth;
        }
        return pause;
    }
}
