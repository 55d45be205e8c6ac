package dev.starling.internal.srp;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The counters of an SRP peer. Their number is bounded, because the set of names is fixed. */
final class SrpCounters {
    private static final SrpType[] TYPES = SrpType.values();
    private static final SrpRejection[] REASONS = SrpRejection.values();
    private static final String[] IN = names("in.");
    private static final String[] OUT = names("out.");
    private static final String[] REJECTED =
            Arrays.stream(REASONS).map(reason -> "rejected." + reason.code()).toArray(String[]::new);

    private final long[] in = new long[TYPES.length];
    private final long[] out = new long[TYPES.length];
    private final long[] rejected = new long[REASONS.length];
    private long bytesIn;
    private long bytesOut;
    private long relayed;
    private long delivered;
    private long openersOut;
    private final Map<SrpLimit, SrpLimit.Reached> limits = new TreeMap<>();

    void received(int bytes) {
        bytesIn += bytes;
    }

    void received(SrpType type) {
        in[type.ordinal()]++;
    }

    void sent(SrpType type, int bytes) {
        out[type.ordinal()]++;
        bytesOut += bytes;
    }

    void opener() {
        openersOut++;
        bytesOut++;
    }

    void rejected(SrpRejection reason) {
        rejected[reason.ordinal()]++;
    }

    void reached(SrpLimit limit, long value, long events) {
        SrpLimit.Reached before = limits.get(limit);
        limits.put(limit, new SrpLimit.Reached(limit, value, events + (before == null ? 0 : before.events())));
    }

    /** Returns the limits that were reached since the last call. */
    List<SrpLimit.Reached> takeLimits() {
        if (limits.isEmpty()) {
            return List.of();
        }
        List<SrpLimit.Reached> taken = List.copyOf(limits.values());
        limits.clear();
        return taken;
    }

    void relayed() {
        relayed++;
    }

    void delivered() {
        delivered++;
    }

    long count(SrpRejection reason) {
        return rejected[reason.ordinal()];
    }

    /** Returns all counters by name. Except for the byte counters, those that are zero are omitted. */
    SortedMap<String, Long> snapshot() {
        SortedMap<String, Long> all = new TreeMap<>();
        for (int type = 0; type < TYPES.length; type++) {
            put(all, IN[type], in[type]);
            put(all, OUT[type], out[type]);
        }
        for (int reason = 0; reason < REASONS.length; reason++) {
            put(all, REJECTED[reason], rejected[reason]);
        }
        all.put("bytes.in", bytesIn);
        all.put("bytes.out", bytesOut);
        put(all, "relayed", relayed);
        put(all, "delivered", delivered);
        put(all, "out.opener", openersOut);
        return all;
    }

    private static String[] names(String prefix) {
        return Arrays.stream(TYPES)
                .map(type -> prefix + type.name().toLowerCase(Locale.ROOT))
                .toArray(String[]::new);
    }

    private static void put(SortedMap<String, Long> all, String name, long value) {
        if (value != 0) {
            all.put(name, value);
        }
    }
}
