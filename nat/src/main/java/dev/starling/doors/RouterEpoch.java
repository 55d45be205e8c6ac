package dev.starling.doors;

/**
 * Whether a router has restarted: it tells how long it has kept its mappings, and that clock may run late by an eighth and two
 * seconds (RFC 6886 §3.6).
 */
final class RouterEpoch {
    private static final long SECOND = 1_000_000_000L;
    private static final long GRACE_SECONDS = 2;

    private boolean known;
    private long seconds;
    private long atNs;

    /** What an answer says; true where mappings made before are gone. */
    boolean restarted(long saidSeconds, long nowNs) {
        long elapsed = (nowNs - atNs) / SECOND;
        boolean behind = known && saidSeconds + GRACE_SECONDS < seconds + elapsed - elapsed / 8;
        known = true;
        seconds = saidSeconds;
        atNs = nowNs;
        return behind;
    }
}
