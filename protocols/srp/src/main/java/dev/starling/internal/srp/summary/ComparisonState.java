package dev.starling.internal.srp.summary;

import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/** The progress of the cache comparison with one peer (docs/protocol/srp.md §8). */
public final class ComparisonState {
    public static final int DIFFERING_MAX = 4096;

    /**
     * The prefixes under which the caches differ and that must be compared one digit deeper. It is null if there are
     * none, as for most peers.
     */
    private @Nullable SequencedSet<String> differing;

    private boolean postponed;

    /** The time at which the peer last pushed a packet. */
    private long receivedNs = Long.MIN_VALUE;

    /**
     * The number of summaries sent in this comparison. The next field records whether it has found a missing packet.
     */
    private int summaries;

    private boolean useful = true;

    /** The factor by which the next comparison is delayed, because a persistent difference costs the same each time. */
    private int backoff = 1;

    /** Marks the comparison as postponed, so that it starts as soon as possible. */
    public void postpone() {
        postponed = true;
    }

    public boolean isPostponed() {
        return postponed;
    }

    /** Queues a differing prefix. Returns false if too many are queued. */
    public boolean addDifference(String prefix) {
        if (differing == null) {
            differing = new LinkedHashSet<>();
        }
        return differing.contains(prefix) || (differing.size() < DIFFERING_MAX && differing.add(prefix));
    }

    public boolean isInProgress() {
        return differing != null;
    }

    public String next() {
        summaries++;
        SequencedSet<String> left = Objects.requireNonNull(differing);
        String prefix = left.removeFirst();
        differing = left.isEmpty() ? null : left;
        return prefix;
    }

    /** Records that a missing packet was found on either side. */
    public void markUseful() {
        useful = true;
    }

    public void received(long nowNs) {
        receivedNs = nowNs;
        useful = true;
    }

    public boolean receivedSince(long ns) {
        return receivedNs != Long.MIN_VALUE && receivedNs >= ns;
    }

    /** Starts a new comparison and updates the backoff from the previous one. */
    public void begin() {
        postponed = false;
        boolean idle = !useful && summaries > CacheSummary.BUCKETS;
        backoff = idle ? Math.min(2 * backoff, 32) : 1;
        summaries = 0;
        useful = false;
    }

    public int backoff() {
        return backoff;
    }

    public void clear() {
        differing = null;
        postponed = false;
    }
}
