package dev.starling.peer.liveness;

import dev.starling.liveness.Timing;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;

/**
 * The recent probe round-trip times over all connections of a host. If most are slow, the host or its uplink is busy,
 * and silence on one connection means little. A single slow peer has no effect. Runs on the host's event loop.
 */
final class RecentRtts {
    private static final int SAMPLES_MAX = 9;
    private static final int SAMPLES_MIN = 3;
    private static final long WINDOW_NS = Timing.KEEP_ALIVE_NS;

    private record Sample(long atNs, long rttNs) {}

    private final Deque<Sample> latest = new ArrayDeque<>();

    void record(long ns, long nowNs) {
        if (latest.size() == SAMPLES_MAX) {
            latest.removeFirst();
        }
        latest.add(new Sample(nowNs, ns));
    }

    /** Returns the median, or 0 if there are too few samples. */
    long medianNs(long nowNs) {
        latest.removeIf(sample -> nowNs - sample.atNs > WINDOW_NS);
        if (latest.size() < SAMPLES_MIN) {
            return 0;
        }
        long[] all = new long[latest.size()];
        Iterator<Sample> samples = latest.iterator();
        Arrays.setAll(all, index -> samples.next().rttNs);
        Arrays.sort(all);
        return all[(all.length - 1) / 2];
    }
}
