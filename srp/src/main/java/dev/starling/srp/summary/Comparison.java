package dev.starling.srp.summary;

import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/** How far the comparison of caches with one peer has come (docs/protocol/srp.md §8). */
public final class Comparison {
    private static final int DIFFERING_MAX = 4096;

    /** Parts of both caches, by prefix, that differ and are to be looked at one digit deeper; null for none, as with most peers. */
    private @Nullable SequencedSet<String> differing;

    private boolean wanted;

    /** When the peer last handed over a packet. */
    private long receivedNs = Long.MIN_VALUE;

    /** Summaries sent since it began, and whether it has led to anything. */
    private int summaries;

    private boolean useful = true;

    /** By how much longer than usual to wait for the next one: a difference that stays costs the same each time. */
    private int patience = 1;

    /** It could not begin yet, and shall as soon as it can. */
    public void want() {
        wanted = true;
    }

    public boolean isWanted() {
        return wanted;
    }

    /** Notes a difference; false when there are too many. */
    public boolean differs(String prefix) {
        if (differing == null) {
            differing = new LinkedHashSet<>();
        }
        return differing.contains(prefix) || (differing.size() < DIFFERING_MAX && differing.add(prefix));
    }

    public boolean goesOn() {
        return differing != null;
    }

    public String next() {
        summaries++;
        SequencedSet<String> left = Objects.requireNonNull(differing);
        String prefix = left.removeFirst();
        differing = left.isEmpty() ? null : left;
        return prefix;
    }

    /** A packet that one side lacked has been found. */
    public void useful() {
        useful = true;
    }

    public void received(long nowNs) {
        receivedNs = nowNs;
        useful = true;
    }

    public boolean receivedSince(long ns) {
        return receivedNs != Long.MIN_VALUE && receivedNs >= ns;
    }

    /** Begins anew. */
    public void begin() {
        wanted = false;
        boolean idle = !useful && summaries > CacheSummary.BUCKETS;
        patience = idle ? Math.min(2 * patience, 32) : 1;
        summaries = 0;
        useful = false;
    }

    public int patience() {
        return patience;
    }

    public void clear() {
        differing = null;
        wanted = false;
    }
}
