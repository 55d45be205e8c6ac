package dev.starling.document;

import java.lang.reflect.Array;

/**
 * Content whose units lie in an array of the narrowest possible element type. Adding single units at either end and splitting a
 * long run repeatedly do not copy the whole array each time.
 */
abstract sealed class ArrayContent extends ItemContent permits ItemContent.ValueRun, ItemContent.Text {
    /** Copying this many units costs less than keeping room before them. */
    private static final int SHORT_UNITS = 64;

    Object units;
    int from;
    int size;

    ArrayContent(Object units, int from, int size) {
        this.units = units;
        this.from = from;
        this.size = size;
    }

    /** Returns a run of the same kind that shares this array. */
    abstract ArrayContent part(int begin, int count);

    /** Returns how many units from {@code offset} onwards weigh about {@code weightMax}. The result is at least one. */
    abstract int unitsWithin(int offset, long weightMax);

    /** Returns an empty array of the current element type. */
    abstract Object array(int capacity);

    /** Converts the array to the element type that can hold any unit. */
    abstract void widen();

    /** Clears array slots whose units have moved to another run. */
    void release(int begin, int count) {}

    @Override
    final long length() {
        return size;
    }

    private void moveTo(int capacity) {
        Object made = array(capacity);
        System.arraycopy(units, from, made, 0, size);
        units = made;
        from = 0;
    }

    /** Copies the shorter part into a new array. */
    @Override
    final ItemContent split(long at) {
        ArrayContent right = part(from + (int) at, size - (int) at);
        size = (int) at;
        ArrayContent shorter = size < right.size ? this : right;
        ArrayContent longer = size < right.size ? right : this;
        int begin = shorter.from;
        shorter.moveTo(shorter.size);
        longer.release(begin, shorter.size);
        if (longer.size < Array.getLength(longer.units) / 2) {
            longer.moveTo(longer.size);
        }
        return right;
    }

    @Override
    final boolean isMergeable() {
        return true;
    }

    @Override
    final void merge(ItemContent next) {
        ArrayContent more = (ArrayContent) next;
        if (more.units.getClass() != units.getClass()) {
            widen();
            more = (ArrayContent) more.mutable();
            more.widen();
        }
        if (more.size > size + SHORT_UNITS) {
            moveBefore(more);
            return;
        }
        if (from + size + more.size > Array.getLength(units)) {
            moveTo(size + Math.max(more.size, size / 2));
        }
        System.arraycopy(more.units, more.from, units, from + size, more.size);
        size += more.size;
    }

    /** Takes over the array of the longer run that follows. Deleting backwards merges such runs while the deleted content is kept. */
    private void moveBefore(ArrayContent more) {
        Object shared = more.units;
        int start = more.from;
        if (start < size) {
            start = size + more.size / 4;
            shared = array(start + Array.getLength(more.units) - more.from);
            System.arraycopy(more.units, more.from, shared, start, more.size);
        }
        System.arraycopy(units, from, shared, start - size, size);
        units = shared;
        from = start - size;
        size += more.size;
    }

    @Override
    final ItemContent copy() {
        ArrayContent copy = part(from, size);
        copy.moveTo(size);
        return copy;
    }
}
