package dev.starling.reach;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The recent probe round-trip times over all connections of a host. If most are slow, the host or its uplink is busy,
 * and silence on one connection means little. A single slow peer has no effect. Runs on the host's event loop.
 */
final class Answers {
    private static final int KEPT = 9;
    private static final int FEWEST = 3;
    private static final long REMEMBERED_NS = 20_000_000_000L;

    private record Answer(long atNs, long tookNs) {}

    private final Deque<Answer> latest = new ArrayDeque<>();

    void took(long ns, long nowNs) {
        if (latest.size() == KEPT) {
            latest.removeFirst();
        }
        latest.add(new Answer(nowNs, ns));
    }

    /** Returns the median, or 0 if there are too few samples. */
    long usualNs(long nowNs) {
        latest.removeIf(answer -> nowNs - answer.atNs > REMEMBERED_NS);
        long[] all = latest.stream().mapToLong(Answer::tookNs).sorted().toArray();
        return all.length < FEWEST ? 0 : all[(all.length - 1) / 2];
    }
}
