package dev.starling.internal.host.liveness;

import dev.starling.internal.libp2p.liveness.Timing;
import java.util.Arrays;

/**
 * The recent probe round-trip times over all connections of a host. If most are slow, the host or its uplink is busy,
 * and silence on one connection means little. A single slow peer has no effect. Runs on the host's event loop.
 */
final class RecentRtts {
    private static final int SAMPLES_MAX = 9;
    private static final int SAMPLES_MIN = 3;
    private static final long WINDOW_NS = Timing.KEEP_ALIVE_NS;

    private final long[] timesNs = new long[SAMPLES_MAX];
    private final long[] rttsNs = new long[SAMPLES_MAX];
    private long recorded;

    void record(long ns, long nowNs) {
        int oldest = (int) (recorded++ % SAMPLES_MAX);
        timesNs[oldest] = nowNs;
        rttsNs[oldest] = ns;
    }

    /** Returns the median, or 0 if there are too few samples. */
    long medianNs(long nowNs) {
        long[] recent = new long[SAMPLES_MAX];
        int count = 0;
        for (int i = 0; i < Math.min(recorded, SAMPLES_MAX); i++) {
            if (nowNs - timesNs[i] <= WINDOW_NS) {
                recent[count++] = rttsNs[i];
            }
        }
        if (count < SAMPLES_MIN) {
            return 0;
        }
        Arrays.sort(recent, 0, count);
        return recent[(count - 1) / 2];
    }
}
