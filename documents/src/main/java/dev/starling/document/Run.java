package dev.starling.document;

import java.lang.reflect.Array;

/**
 * Units in an array, of as narrow a type as they allow. What is written one by one is appended, and a long run is cut again and again:
 * neither copies the whole each time.
 */
abstract sealed class Run extends Content permits Content.Row, Content.Text {
    Object units;
    int from;
    int size;

    Run(Object units, int from, int size) {
        this.units = units;
        this.from = from;
        this.size = size;
    }

    /** Another one of this kind in the same array. */
    abstract Run part(int begin, int count);

    /** An empty array of the type that it has now. */
    abstract Object array(int capacity);

    /** Changes to the type that has room for any unit. */
    abstract void widen();

    /** Others have these units of the array now. */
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

    /** The shorter part moves out. */
    @Override
    final Content split(long at) {
        Run right = part(from + (int) at, size - (int) at);
        size = (int) at;
        Run shorter = size < right.size ? this : right;
        Run longer = size < right.size ? right : this;
        int begin = shorter.from;
        shorter.moveTo(shorter.size);
        longer.release(begin, shorter.size);
        if (longer.size < Array.getLength(longer.units) / 2) {
            longer.moveTo(longer.size);
        }
        return right;
    }

    @Override
    final boolean grows() {
        return true;
    }

    @Override
    final void merge(Content next) {
        Run more = (Run) next;
        if (more.units.getClass() != units.getClass()) {
            widen();
            more = (Run) more.own();
            more.widen();
        }
        if (from + size + more.size > Array.getLength(units)) {
            moveTo(size + Math.max(more.size, size / 2));
        }
        System.arraycopy(more.units, more.from, units, from + size, more.size);
        size += more.size;
    }

    @Override
    final Content copy() {
        Run copy = part(from, size);
        copy.moveTo(size);
        return copy;
    }
}
