package dev.starling.work;

import java.util.Arrays;

/** A set of unit numbers with constant-time insertion, removal and access by index. */
final class UnitBag {
    private final int[] units;
    private final int[] places;
    private int size;

    /**
     * Creates a set for units 0 to {@code count} − 1.
     *
     * @param full whether the set initially contains all of them
     */
    UnitBag(int count, boolean full) {
        units = new int[count];
        places = new int[count];
        if (full) {
            size = count;
            Arrays.setAll(units, i -> i);
            Arrays.setAll(places, i -> i);
        } else {
            Arrays.fill(places, -1);
        }
    }

    int size() {
        return size;
    }

    int at(int place) {
        return units[place];
    }

    void add(int unit) {
        if (places[unit] < 0) {
            places[unit] = size;
            units[size++] = unit;
        }
    }

    void remove(int unit) {
        int place = places[unit];
        if (place >= 0) {
            int last = units[--size];
            units[place] = last;
            places[last] = place;
            places[unit] = -1;
        }
    }
}
