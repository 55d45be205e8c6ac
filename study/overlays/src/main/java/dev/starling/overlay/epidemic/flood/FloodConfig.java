package dev.starling.overlay.epidemic.flood;

/**
 * The parameters of flooding.
 *
 * @param ttl the maximum number of links that a published item crosses, at least 1; Gnutella 0.4 uses 7
 * @param seenMax the number of ids remembered to detect duplicates
 * @param neighboursMax the maximum number of links; further links are ignored
 */
public record FloodConfig(int ttl, int seenMax, int neighboursMax) {
    /** The TTL that never expires. */
    public static final int UNLIMITED = Integer.MAX_VALUE;

    /** The defaults: an unlimited TTL, 4096 ids and 1024 neighbours. */
    public static final FloodConfig DEFAULT = new FloodConfig(UNLIMITED, 4096, 1024);

    public FloodConfig {
        if (ttl < 1 || seenMax < 1 || neighboursMax < 1) {
            throw new IllegalArgumentException("the TTL and the limits must be at least 1: ttl " + ttl + ", seenMax "
                    + seenMax + ", neighboursMax " + neighboursMax);
        }
    }

    /** Returns a copy with the given TTL. */
    public FloodConfig ttl(int links) {
        return new FloodConfig(links, seenMax, neighboursMax);
    }

    /** Returns a copy with the given maximum number of neighbours. */
    public FloodConfig neighboursMax(int links) {
        return new FloodConfig(ttl, seenMax, links);
    }
}
