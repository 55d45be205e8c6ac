package dev.starling.internal.programs.work;

import java.util.Arrays;

/** A set of unit numbers with constant-time insertion, removal and access by index. */
final class UnitSet {
    private final int[] units;
    private final int[] positions;
    private int size;

    /**
     * Creates a set for units 0 to {@code count} − 1.
     *
     * @param full whether the set initially contains all of them
     */
    UnitSet(int count, boolean full) {
        units = new int[count];
        positions = new int[count];
        if (full) {
            size = count;
            Arrays.setAll(units, i -> i);
            Arrays.setAll(positions, i -> i);
        } else {
            Arrays.fill(positions, -1);
        }
    }

    int size() {
        return size;
    }

    int at(int position) {
        return units[position];
    }

    void add(int unit) {
        if (positions[unit] < 0) {
            positions[unit] = size;
            units[size++] = unit;
        }
    }

    void remove(int unit) {
        int position = positions[unit];
        if (position >= 0) {
            int last = units[--size];
            units[position] = last;
            positions[last] = position;
            positions[unit] = -1;
        }
    }
}
