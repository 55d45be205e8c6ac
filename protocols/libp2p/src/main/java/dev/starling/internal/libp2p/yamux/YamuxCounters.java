package dev.starling.internal.libp2p.yamux;

/** Counts the rejected frames of one connection by reason. */
final class YamuxCounters {
    private static final long[] NONE = {};

    /** The array stays empty until the first rejection, which never happens on most connections. */
    private long[] counts = NONE;

    void count(YamuxRejection rejection) {
        if (counts.length == 0) {
            counts = new long[YamuxRejection.values().length];
        }
        counts[rejection.ordinal()]++;
    }

    long of(YamuxRejection rejection) {
        return counts.length == 0 ? 0 : counts[rejection.ordinal()];
    }
}
