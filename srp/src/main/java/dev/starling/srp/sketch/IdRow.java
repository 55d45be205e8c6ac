package dev.starling.srp.sketch;

import dev.starling.core.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Ids in the order of their coming, with their first 16 bytes side by side. A {@link Sketch} reads those of a whole cache, and would else wait for
 * memory three times at each.
 */
public final class IdRow {
    /** Null where one has gone since the row was last closed up. */
    private @Nullable Bytes[] ids = {};

    private long[] numbers = {};
    /** Two for each id. */
    private long[] halves = {};

    private int end;
    private int gone;

    static IdRow of(Collection<Bytes> all) {
        IdRow row = new IdRow();
        all.forEach(id -> row.add(id, row.end));
        return row;
    }

    /** @param number higher than all before */
    public void add(Bytes id, long number) {
        if (end == ids.length) {
            closeUp();
            int room = end + end / 2 + 2;
            ids = Arrays.copyOf(ids, room);
            numbers = Arrays.copyOf(numbers, room);
            halves = Arrays.copyOf(halves, 2 * room);
        }
        ByteBuffer first = ByteBuffer.wrap(id.shared());
        halves[2 * end] = first.getLong();
        halves[2 * end + 1] = first.getLong();
        numbers[end] = number;
        ids[end++] = id;
    }

    /** @param number of one that is there */
    public void remove(long number) {
        // A full cache lets go of its oldest.
        ids[numbers[gone] == number ? gone : Arrays.binarySearch(numbers, 0, end, number)] = null;
        gone++;
    }

    /** Returns how many there are; those have the places from 0 on until the next change. */
    int closeUp() {
        if (gone > 0) {
            int to = 0;
            for (int from = 0; from < end; from++) {
                if (ids[from] != null) {
                    halves[2 * to] = halves[2 * from];
                    halves[2 * to + 1] = halves[2 * from + 1];
                    numbers[to] = numbers[from];
                    ids[to++] = ids[from];
                }
            }
            Arrays.fill(ids, to, end, null);
            end = to;
            gone = 0;
        }
        return end;
    }

    Bytes id(int place) {
        return Objects.requireNonNull(ids[place]);
    }

    long firstHalf(int place) {
        return halves[2 * place];
    }

    long secondHalf(int place) {
        return halves[2 * place + 1];
    }
}
