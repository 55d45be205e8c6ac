package dev.starling.internal.quic.wire;

import java.util.Arrays;

/** A set of packet numbers or stream offsets, as ascending half-open ranges that do not touch. Its owner limits its size. */
public final class RangeSet {
    private static final long[] NONE = {};
    private static final int RETAINED_BOUNDS = 16;

    /** The starts of the ranges at even indexes, and their ends at odd ones. */
    private long[] bounds = NONE;

    private int count;

    /** Returns the number of ranges. */
    public int size() {
        return count / 2;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    public long start(int range) {
        return bounds[2 * range];
    }

    public long end(int range) {
        return bounds[2 * range + 1];
    }

    /** Returns the lowest non-negative value that the set lacks. */
    public long prefix() {
        return count > 0 && bounds[0] == 0 ? bounds[1] : 0;
    }

    /** Returns the index of the first range that ends after a value, or {@link #size} if none does. */
    public int firstEndingAfter(long value) {
        return boundsUpTo(value) / 2;
    }

    public boolean intersects(long start, long end) {
        int range = firstEndingAfter(start);
        return range < size() && start(range) < end;
    }

    public void add(long start, long end) {
        assign(start, end, 0);
    }

    public void remove(long start, long end) {
        assign(start, end, 1);
    }

    public void clear() {
        bounds = NONE;
        count = 0;
    }

    /** Replaces the bounds within an interval. Each of its ends becomes a bound if the number of bounds before it has this parity. */
    private void assign(long start, long end, int parity) {
        if (start >= end) {
            return;
        }
        int from = boundsUpTo(start - 1);
        int to = boundsUpTo(end);
        boolean atStart = (from & 1) == parity;
        boolean atEnd = (to & 1) == parity;
        int tail = from + (atStart ? 1 : 0) + (atEnd ? 1 : 0);
        int total = tail + count - to;
        if (total > bounds.length) {
            bounds = Arrays.copyOf(bounds, 2 * total);
        }
        if (tail != to) {
            System.arraycopy(bounds, to, bounds, tail, count - to);
        }
        if (atStart) {
            bounds[from] = start;
        }
        if (atEnd) {
            bounds[tail - 1] = end;
        }
        count = total;
        if (bounds.length > RETAINED_BOUNDS && total < bounds.length / 4) {
            bounds = Arrays.copyOf(bounds, 2 * total);
        }
    }

    private int boundsUpTo(long value) {
        int found = Arrays.binarySearch(bounds, 0, count, value);
        return found >= 0 ? found + 1 : -found - 1;
    }
}
