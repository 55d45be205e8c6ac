package dev.starling.work;

import java.util.Arrays;

/** Numbers of units, each at most once, of which any can be taken out at once. */
final class UnitBag {
    private final int[] units;
    private final int[] places;
    private int size;

    /** @param full whether all are in it */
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
