package dev.starling.testbed.overlay;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Records the latency and hop count of the first delivery to each peer, or the first hit of each search. It is
 * thread-safe.
 */
final class DeliveryStats {
    private record Arrival(long tookNs, int hops) {}

    private final Map<Integer, Arrival> first = new ConcurrentSkipListMap<>();

    void note(int who, long tookNs, int hops) {
        first.putIfAbsent(who, new Arrival(tookNs, hops));
    }

    /** Extends the duration of an entry that has already been recorded. */
    void lasted(int who, long tookNs) {
        first.computeIfPresent(who, (same, known) -> new Arrival(tookNs, known.hops()));
    }

    boolean has(int who) {
        return first.containsKey(who);
    }

    /** Returns the times in ascending order. */
    private long[] times() {
        return first.values().stream().mapToLong(Arrival::tookNs).sorted().toArray();
    }

    /** Returns the statistics of the round. */
    RunningOverlay.Reach reach(int wanted, int possible, int reached) {
        long[] times = times();
        int hops = first.values().stream().mapToInt(Arrival::hops).max().orElse(0);
        double half = times.length == 0 ? Double.NaN : times[(times.length - 1) / 2] / 1e6;
        double last = times.length == 0 ? Double.NaN : times[times.length - 1] / 1e6;
        return new RunningOverlay.Reach(wanted, possible, reached, hops, half, last);
    }
}
