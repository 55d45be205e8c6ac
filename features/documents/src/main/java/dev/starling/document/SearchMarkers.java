package dev.starling.document;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Search markers, which let an edit start near its index instead of at the head of the list. A marker is an item with
 * the number of visible units before it. Markers are sorted by that number, and are added wherever a search had to take
 * many steps.
 */
final class SearchMarkers {
    /** The number of markers is limited, because each edit updates all markers after it. */
    private static final int MAX = 2048;

    private static final int FIRST = 4;
    private static final int STEPS_MAX = 1000;
    /** The number of remote changes to track between searches. Beyond that, one scan of the list is cheaper. */
    private static final int FOLLOWED_MAX = 64;

    private @Nullable Item[] items = new Item[FIRST];
    private int[] before = new int[FIRST];
    private int size;
    /** The number of items between two markers. */
    private int spacing = 12;

    private int followed;

    SearchMarkers() {}

    /** An item and the number of visible units before it. */
    record Marker(Item item, long before) {}

    /** Returns the item that contains the unit at an index. */
    Marker find(TypeNode type, long index) {
        followed = 0;
        if (size == MAX) {
            thin();
        }
        int slot = slotAfter(index);
        Item item = Objects.requireNonNull(slot == 0 ? type.first : items[slot - 1]);
        long units = slot == 0 ? 0 : before[slot - 1];
        for (int steps = 0; ; steps++) {
            long here = visibleLength(item);
            if (steps >= spacing && here > 0 && size < MAX) {
                remember(slot++, item, units);
                steps = 0;
            }
            if (index < units + here) {
                return new Marker(item, units);
            }
            units += here;
            item = Objects.requireNonNull(item.right);
        }
    }

    /** Returns the slot of the first marker that has more than {@code index} units before it. */
    private int slotAfter(long index) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (before[middle] <= index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Returns the number of units before an item, using the nearest marker to its left. Returns -1 if that would take
     * too long.
     */
    long index(Item item) {
        if (size == 0 || ++followed > FOLLOWED_MAX) {
            return -1;
        }
        long units = 0;
        Item at = item.left;
        for (int steps = 0; steps < STEPS_MAX; steps++) {
            if (at == null) {
                return units;
            }
            units += visibleLength(at);
            if (at.marked) {
                return before[slot(at)] + units;
            }
            at = at.left;
        }
        return -1;
    }

    private int slot(Item marked) {
        int slot = 0;
        while (items[slot] != marked) {
            slot++;
        }
        return slot;
    }

    private static long visibleLength(Item item) {
        return item.isVisible() ? item.length : 0;
    }

    private void remember(int slot, Item item, long units) {
        if (size == items.length) {
            items = Arrays.copyOf(items, 2 * size);
            before = Arrays.copyOf(before, 2 * size);
        }
        System.arraycopy(items, slot, items, slot + 1, size - slot);
        System.arraycopy(before, slot, before, slot + 1, size - slot);
        size++;
        items[slot] = item;
        before[slot] = (int) units;
        item.marked = true;
    }

    /** Removes every second marker. */
    private void thin() {
        for (int i = 0; i < size / 2; i++) {
            Objects.requireNonNull(items[2 * i]).marked = false;
            items[i] = items[2 * i + 1];
            before[i] = before[2 * i + 1];
        }
        Arrays.fill(items, size / 2, size, null);
        size /= 2;
        spacing = Math.min(STEPS_MAX, spacing + spacing / 2);
    }

    /**
     * Updates the markers after an insertion. Markers on deleted items at that index are dropped, because they may lie
     * on either side of it.
     */
    void inserted(long index, long count) {
        int first = slotAfter(index - 1);
        for (int i = slotAfter(index) - 1; i >= first; i--) {
            if (!Objects.requireNonNull(items[i]).isVisible()) {
                drop(i);
            }
        }
        add(first, (int) count);
    }

    /** Updates the markers after a deletion. */
    void deleted(long index, long count) {
        int beyond = slotAfter(index + count);
        Arrays.fill(before, slotAfter(index), beyond, (int) index);
        add(beyond, (int) -count);
    }

    private void add(int from, int units) {
        for (int i = from; i < size; i++) {
            before[i] += units;
        }
    }

    private void drop(int slot) {
        Objects.requireNonNull(items[slot]).marked = false;
        size--;
        System.arraycopy(items, slot + 1, items, slot, size - slot);
        System.arraycopy(before, slot + 1, before, slot, size - slot);
        items[size] = null;
    }

    void merged(Item into, Item gone) {
        int slot = slot(gone);
        if (into.marked) {
            drop(slot);
        } else {
            gone.marked = false;
            items[slot] = into;
            into.marked = true;
            before[slot] -= (int) visibleLength(into);
        }
    }

    void clear() {
        while (size > 0) {
            drop(size - 1);
        }
    }
}
