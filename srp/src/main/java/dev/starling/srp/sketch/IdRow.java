package dev.starling.srp.sketch;

import dev.starling.core.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A list of packet ids in insertion order, with their first 16 bytes packed into a contiguous array. A {@link Sketch}
 * reads the ids of a whole cache, and would otherwise incur three cache misses for each.
 */
public final class IdRow {
    /** The ids. An element is null if its id was removed since the last compaction. */
    private @Nullable Bytes[] ids = {};

    private long[] numbers = {};
    /** The first 16 bytes of each id, as two longs. */
    private long[] halves = {};

    private int end;
    private int gone;

    static IdRow of(Collection<Bytes> all) {
        IdRow row = new IdRow();
        all.forEach(id -> row.add(id, row.end));
        return row;
    }

    /**
     * Appends an id.
     *
     * @param number its sequence number, which must be higher than all earlier ones
     */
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

    /**
     * Removes an id.
     *
     * @param number the sequence number of an id in the list
     */
    public void remove(long number) {
        // Fast path: a full cache evicts its oldest packet.
        ids[numbers[gone] == number ? gone : Arrays.binarySearch(numbers, 0, end, number)] = null;
        gone++;
    }

    /** Compacts the list and returns its size. The ids then have consecutive indexes from 0 until the next change. */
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
