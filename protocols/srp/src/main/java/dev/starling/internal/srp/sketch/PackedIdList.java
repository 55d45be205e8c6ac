package dev.starling.internal.srp.sketch;

import dev.starling.core.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A list of packet ids in insertion order, with their first 16 bytes packed into a contiguous array. A {@link IbltSketch}
 * reads the ids of a whole cache, and would otherwise incur three cache misses for each.
 */
public final class PackedIdList {
    /** The ids. An element is null if its id was removed since the last compaction. */
    private @Nullable Bytes[] ids = {};

    private long[] numbers = {};
    /** The first 16 bytes of each id, as two longs. */
    private long[] halves = {};

    private int end;
    private int removed;

    static PackedIdList of(Collection<Bytes> all) {
        PackedIdList list = new PackedIdList();
        all.forEach(id -> list.add(id, list.end));
        return list;
    }

    /**
     * Appends an id.
     *
     * @param number its sequence number, which must be higher than all earlier ones
     */
    public void add(Bytes id, long number) {
        if (end == ids.length) {
            compact();
            int capacity = end + end / 2 + 2;
            ids = Arrays.copyOf(ids, capacity);
            numbers = Arrays.copyOf(numbers, capacity);
            halves = Arrays.copyOf(halves, 2 * capacity);
        }
        ByteBuffer first = ByteBuffer.wrap(id.backingArray());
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
        ids[numbers[removed] == number ? removed : Arrays.binarySearch(numbers, 0, end, number)] = null;
        removed++;
    }

    /** Compacts the list and returns its size. The ids then have consecutive indexes from 0 until the next change. */
    int compact() {
        if (removed > 0) {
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
            removed = 0;
        }
        return end;
    }

    Bytes id(int index) {
        return Objects.requireNonNull(ids[index]);
    }

    long firstHalf(int index) {
        return halves[2 * index];
    }

    long secondHalf(int index) {
        return halves[2 * index + 1];
    }
}
