package dev.starling.internal.simulator;

import dev.starling.internal.simulator.time.TimeHeap;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The simulator's event queue, ordered exactly by time and then by insertion. It is a hierarchical timing wheel: fine
 * slots that are sorted when they become current, a wheel of coarse slots, and a heap for later events.
 *
 * <p>Events enter a slot in insertion order and are sorted stably by time, so they need no sequence number. A coarse
 * slot is distributed to the fine slots before anything can be inserted there directly. Events for the slot that is
 * being drained go to a small heap. At equal times, the slot's own events come first, because they were inserted
 * earlier.
 *
 * <p>This class is not thread-safe.
 */
public final class EventQueue {
    /** A fine slot spans 2^17 ns, about 131 µs. */
    private static final int FINE_BITS = 17;

    private static final int SLOTS_BITS = 13;
    private static final int SLOTS = 1 << SLOTS_BITS;
    private static final int MASK = SLOTS - 1;
    /** A coarse slot spans all fine slots, about 1.07 s. */
    private static final int COARSE_BITS = FINE_BITS + SLOTS_BITS;

    private static final int SMALL = 48;

    /** The events of one slot in insertion order. */
    private static final class Slot {
        long[] times = new long[16];

        @Nullable
        Object[] items = new Object[16];

        int count;

        void add(long time, Object item) {
            if (count == times.length) {
                times = Arrays.copyOf(times, 2 * count);
                items = Arrays.copyOf(items, 2 * count);
            }
            times[count] = time;
            items[count++] = item;
        }
    }

    private final @Nullable Slot[] fine = new Slot[SLOTS];
    private final @Nullable Slot[] coarse = new Slot[SLOTS];

    /** The fine slots that hold events. A small network leaves most of them empty. */
    private final BitSet occupied = new BitSet(SLOTS);

    private final TimeHeap far = new TimeHeap();
    private final TimeHeap late = new TimeHeap();
    private final ArrayDeque<Slot> free = new ArrayDeque<>();
    /**
     * Coarse slots have their own pool because they are thousands of times larger. With a shared pool, every fine slot
     * would eventually be that large.
     */
    private final ArrayDeque<Slot> freeCoarse = new ArrayDeque<>();
    /** The number of the fine slot that is being drained, counted from time 0. */
    private long fineAt = -1;
    /** The number of the coarse slot whose events are in the fine slots. */
    private long coarseAt;

    private @Nullable Slot current;
    private long[] order = new long[64];
    private long[] scratch = new long[64];
    private int position;
    private int fineCount;
    private int coarseCount;
    private int size;
    private long lastTime;

    /** Creates an empty queue at time 0. */
    public EventQueue() {}

    /** Returns the number of queued events. */
    public int size() {
        return size;
    }

    /** Returns the time of the last polled event, in nanoseconds. */
    public long timeNs() {
        return lastTime;
    }

    /**
     * Adds an event.
     *
     * @param timeNs the time in nanoseconds, not before {@link #timeNs()}
     * @throws IllegalArgumentException if the time is in the past
     */
    public void add(long timeNs, Object event) {
        if (timeNs < lastTime) {
            throw new IllegalArgumentException(
                    "an event at " + timeNs + " ns is before the current time of " + lastTime + " ns");
        }
        size++;
        long slot = timeNs >>> FINE_BITS;
        if (slot <= fineAt) {
            late.add(timeNs, event);
        } else if (timeNs >>> COARSE_BITS == coarseAt) {
            putFine(timeNs, event);
        } else if ((timeNs >>> COARSE_BITS) - coarseAt < SLOTS) {
            put(coarse, freeCoarse, (int) (timeNs >>> COARSE_BITS) & MASK, timeNs, event);
            coarseCount++;
        } else {
            far.add(timeNs, event);
        }
    }

    private void putFine(long timeNs, Object event) {
        int index = (int) (timeNs >>> FINE_BITS) & MASK;
        put(fine, free, index, timeNs, event);
        occupied.set(index);
        fineCount++;
    }

    private static void put(@Nullable Slot[] wheel, ArrayDeque<Slot> used, int index, long timeNs, Object event) {
        Slot slot = wheel[index];
        if (slot == null) {
            slot = used.isEmpty() ? new Slot() : used.pop();
            wheel[index] = slot;
        }
        slot.add(timeNs, event);
    }

    /** Returns the time of the next event in nanoseconds, or {@link Long#MAX_VALUE} if the queue is empty. */
    public long nextTimeNs() {
        if (!advance()) {
            return Long.MAX_VALUE;
        }
        Slot slot = current;
        long inSlot = slot != null && position < slot.count ? slot.times[(int) order[position]] : Long.MAX_VALUE;
        return Math.min(inSlot, late.firstTime());
    }

    /**
     * Removes and returns the next event, or returns null if the queue is empty. {@link #timeNs()} then returns its
     * time.
     */
    public @Nullable Object poll() {
        if (!advance()) {
            return null;
        }
        size--;
        Slot slot = current;
        if (slot != null && position < slot.count) {
            int index = (int) order[position];
            long time = slot.times[index];
            if (time <= late.firstTime()) {
                position++;
                lastTime = time;
                Object item = slot.items[index];
                slot.items[index] = null;
                return item;
            }
        }
        lastTime = late.firstTime();
        return late.removeFirst();
    }

    /** Makes the next event available in the current slot or the late heap. Returns false if the queue is empty. */
    private boolean advance() {
        while (true) {
            Slot slot = current;
            if ((slot != null && position < slot.count) || late.size() > 0) {
                return true;
            }
            if (slot != null) {
                slot.count = 0;
                free.push(slot);
                current = null;
            }
            if (size == 0) {
                return false;
            }
            if (fineCount > 0) {
                nextFine();
            } else {
                nextCoarse();
            }
        }
    }

    private void nextFine() {
        int index = occupied.nextSetBit((int) (fineAt + 1) & MASK);
        occupied.clear(index);
        Slot slot = fine[index];
        fine[index] = null;
        fineAt = (coarseAt << SLOTS_BITS) + index;
        if (slot == null) {
            throw new IllegalStateException("an empty slot");
        }
        fineCount -= slot.count;
        sort(slot);
        position = 0;
        current = slot;
    }

    /** Distributes the next non-empty coarse slot to the fine slots. */
    private void nextCoarse() {
        long next = coarseAt + 1;
        if (coarseCount > 0) {
            while (coarse[(int) next & MASK] == null) {
                next++;
            }
        } else {
            next = far.firstTime() >>> COARSE_BITS;
        }
        // Events in the far heap may now be within the wheel's range. They move before any later insertion, and the
        // heap preserves their own order.
        coarseAt = next;
        fineAt = (next << SLOTS_BITS) - 1;
        Slot slot = coarse[(int) next & MASK];
        coarse[(int) next & MASK] = null;
        while (far.size() > 0 && (far.firstTime() >>> COARSE_BITS) - coarseAt < SLOTS) {
            long time = far.firstTime();
            Object event = far.removeFirst();
            if (time >>> COARSE_BITS == coarseAt) {
                putFine(time, event);
            } else {
                putFirst((int) (time >>> COARSE_BITS) & MASK, time, event);
                coarseCount++;
            }
        }
        if (slot != null) {
            coarseCount -= slot.count;
            for (int i = 0; i < slot.count; i++) {
                Object item = slot.items[i];
                if (item != null) {
                    putFine(slot.times[i], item);
                }
                slot.items[i] = null;
            }
            slot.count = 0;
            freeCoarse.push(slot);
        }
    }

    /** Moves a far event to a coarse slot. That slot was out of range until now, so it holds only such events. */
    private void putFirst(int index, long time, Object event) {
        put(coarse, freeCoarse, index, time, event);
    }

    /**
     * Fills {@link #order} with the indices of the slot's events, sorted stably by time. Large slots use two passes of
     * radix sort.
     */
    private void sort(Slot slot) {
        int n = slot.count;
        if (order.length < n) {
            order = new long[Integer.highestOneBit(n) * 2];
            scratch = new long[order.length];
        }
        long mask = (1L << FINE_BITS) - 1;
        for (int i = 0; i < n; i++) {
            order[i] = (slot.times[i] & mask) << 32 | i;
        }
        if (n <= SMALL) {
            insertionSort(n);
        } else {
            radixPass(order, scratch, n, 32, 9);
            radixPass(scratch, order, n, 41, 8);
        }
        for (int i = 0; i < n; i++) {
            order[i] &= 0xffff_ffffL;
        }
    }

    private void insertionSort(int n) {
        for (int i = 1; i < n; i++) {
            long key = order[i];
            int k = i - 1;
            while (k >= 0 && order[k] > key) {
                order[k + 1] = order[k];
                k--;
            }
            order[k + 1] = key;
        }
    }

    private static void radixPass(long[] from, long[] to, int n, int shift, int bits) {
        int[] starts = new int[(1 << bits) + 1];
        int mask = (1 << bits) - 1;
        for (int i = 0; i < n; i++) {
            starts[((int) (from[i] >>> shift) & mask) + 1]++;
        }
        for (int i = 1; i < starts.length; i++) {
            starts[i] += starts[i - 1];
        }
        for (int i = 0; i < n; i++) {
            to[starts[(int) (from[i] >>> shift) & mask]++] = from[i];
        }
    }
}
