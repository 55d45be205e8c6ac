package dev.starling.reach;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How long answers have taken of late, on all connections of a host. Where most are slow the host or its line is busy, and silence on one says
 * little; one slow peer changes nothing. On the home loop.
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

    /** The median; 0 where too few are known. */
    long usualNs(long nowNs) {
        latest.removeIf(answer -> nowNs - answer.atNs > REMEMBERED_NS);
        long[] all = latest.stream().mapToLong(Answer::tookNs).sorted().toArray();
        return all.length < FEWEST ? 0 : all[(all.length - 1) / 2];
    }
}
