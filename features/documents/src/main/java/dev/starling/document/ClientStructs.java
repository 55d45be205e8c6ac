package dev.starling.document;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** All structs of one client, in clock order and without gaps. */
final class ClientStructs {
    private static final Struct[] NONE = {};

    /**
     * The number of interpolation steps after which a search falls back to bisection, so that no clock distribution
     * makes it slow.
     */
    private static final int GUESSES = 4;

    /** The client id. Yjs 13 uses 32 bits, and other implementations use 53. */
    final long id;

    private Struct[] structs = NONE;
    private int size;

    /** The index at which the last search ended. The next search is usually for a neighbour. */
    private int found;

    /** The head of the list that records this client's clock before each unfinished transaction. */
    private Transaction.@Nullable ClockAdvance oldest;

    private Transaction.@Nullable ClockAdvance newest;

    ClientStructs(long id) {
        this.id = id;
    }

    int size() {
        return size;
    }

    Struct at(int index) {
        return structs[index];
    }

    /** Returns the next expected clock. */
    long nextClock() {
        return size == 0 ? 0 : structs[size - 1].end();
    }

    /** Returns the next expected clock as it was before an unfinished transaction. */
    long before(Transaction transaction) {
        return from(transaction.number);
    }

    /** Returns the next expected clock at the end of an unfinished transaction. */
    long after(Transaction transaction) {
        return from(transaction.number + 1);
    }

    private long from(long number) {
        Transaction.ClockAdvance last = newest;
        if (last == null || last.by.number < number) {
            return nextClock();
        }
        Transaction.ClockAdvance growth = last.by.number == number ? last : Objects.requireNonNull(oldest);
        while (growth.by.number < number) {
            growth = Objects.requireNonNull(growth.next);
        }
        return growth.before;
    }

    /**
     * Appends a struct. Returns a new record if this is the client's first struct in the transaction, and null
     * otherwise.
     */
    Transaction.@Nullable ClockAdvance append(Struct struct, Transaction transaction) {
        Transaction.ClockAdvance first = null;
        if (newest == null || newest.by != transaction) {
            first = new Transaction.ClockAdvance(transaction, this, struct.clock);
            if (newest == null) {
                oldest = first;
            } else {
                newest.next = first;
            }
            newest = first;
        }
        insert(size, struct);
        return first;
    }

    /** Returns the index of the struct that contains a clock. The clock must be known. */
    int find(long clock) {
        int low = 0;
        int high = size - 1;
        Struct last = structs[high];
        if (last.clock <= clock) {
            return high;
        }
        int middle = Math.min(found, high);
        for (int step = 0; low <= high; step++) {
            Struct struct = structs[middle];
            if (struct.clock > clock) {
                high = middle - 1;
            } else if (struct.clock + struct.length <= clock) {
                low = middle + 1;
            } else {
                found = middle;
                return middle;
            }
            if (step == 0) {
                middle = middle < low ? low : high;
            } else if (step < GUESSES && low < high) {
                // Interpolation is fast because clocks are usually spread evenly.
                long first = structs[low].clock;
                double fraction = (double) (clock - first) / (structs[high].clock - first + 1);
                middle = fraction < 1 ? low + (int) (fraction * (high - low)) : high;
            } else {
                middle = (low + high) >>> 1;
            }
        }
        throw new IllegalStateException("clock " + clock + " of client " + id + " is missing");
    }

    /** Removes the record of the oldest transaction, which has finished. */
    void finishOldestTransaction() {
        oldest = Objects.requireNonNull(oldest).next;
        if (oldest == null) {
            newest = null;
        }
    }

    /** Removes the record of the newest transaction, whose structs have been rolled back. */
    void forgetNewestTransaction() {
        Transaction.ClockAdvance previous = null;
        for (Transaction.ClockAdvance each = oldest; each != null && each != newest; each = each.next) {
            previous = each;
        }
        newest = previous;
        if (previous == null) {
            oldest = null;
        } else {
            previous.next = null;
        }
    }

    Struct removeLast() {
        Struct last = structs[--size];
        Arrays.fill(structs, size, size + 1, null);
        return last;
    }

    void insert(int index, Struct struct) {
        if (size == structs.length) {
            structs = Arrays.copyOf(structs, size + (size >> 1) + 2);
        }
        System.arraycopy(structs, index, structs, index + 1, size - index);
        structs[index] = struct;
        size++;
    }

    void replace(int index, Struct struct) {
        structs[index] = struct;
    }

    /**
     * Merges a struct with as many preceding structs as possible.
     *
     * @return the number of structs that were removed
     */
    int mergeToLeft(int index, StructStore store) {
        int at = index;
        while (at > 0 && structs[at - 1].isContinuedBy(structs[at])) {
            at--;
        }
        // Merging from the left copies each unit only once.
        for (int i = at + 1; i <= index; i++) {
            structs[at].merge(structs[i]);
            store.addWeight(-structs[i].ownWeight());
        }
        int merged = index - at;
        if (merged > 0) {
            System.arraycopy(structs, index + 1, structs, at + 1, size - index - 1);
            Arrays.fill(structs, size - merged, size, null);
            size -= merged;
        }
        return merged;
    }

    /** Joins an item with the one from which a failed edit has split it. */
    void revertSplit(Item rest, StructStore store) {
        int index = find(rest.clock);
        structs[index - 1].merge(rest);
        store.addWeight(-rest.ownWeight());
        store.redone().remove(rest);
        System.arraycopy(structs, index + 1, structs, index, size - index - 1);
        structs[--size] = null;
    }

    @Override
    public String toString() {
        return id + ":" + nextClock();
    }
}
