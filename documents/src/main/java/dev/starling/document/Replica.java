package dev.starling.document;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** All that one client has written, without gaps, in the order of its clocks. */
final class Replica {
    private static final Struct[] NONE = {};

    /** After so many steps a search halves what is left, so that no clocks make it slow. */
    private static final int GUESSES = 4;

    /** 32 bits with Yjs 13, 53 with others; compared as numbers. */
    final long id;

    private Struct[] structs = NONE;
    private int size;

    /** Where the last search ended: the next one is mostly for a neighbour. */
    private int found;

    /** How it has grown in the transactions that are not over. */
    private Transaction.@Nullable Growth oldest;

    private Transaction.@Nullable Growth newest;

    Replica(long id) {
        this.id = id;
    }

    int size() {
        return size;
    }

    Struct at(int index) {
        return structs[index];
    }

    /** The clock of what comes next: how much of it is known. */
    long next() {
        return size == 0 ? 0 : structs[size - 1].end();
    }

    /** The state before a transaction that is not over. */
    long before(Transaction transaction) {
        return from(transaction.number);
    }

    /** The state at its end. */
    long after(Transaction transaction) {
        return from(transaction.number + 1);
    }

    private long from(long number) {
        Transaction.Growth last = newest;
        if (last == null || last.by.number < number) {
            return next();
        }
        Transaction.Growth growth = last.by.number == number ? last : Objects.requireNonNull(oldest);
        while (growth.by.number < number) {
            growth = Objects.requireNonNull(growth.next);
        }
        return growth.before;
    }

    /** Appends; returns something when it is the first time in this transaction. */
    Transaction.@Nullable Growth append(Struct struct, Transaction transaction) {
        Transaction.Growth first = null;
        if (newest == null || newest.by != transaction) {
            first = new Transaction.Growth(transaction, this, struct.clock);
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

    /** The place of the struct that has a clock, which must be known. */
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
                // Clocks are spread evenly more often than not.
                long first = structs[low].clock;
                double share = (double) (clock - first) / (structs[high].clock - first + 1);
                middle = share < 1 ? low + (int) (share * (high - low)) : high;
            } else {
                middle = (low + high) >>> 1;
            }
        }
        throw new IllegalStateException("clock " + clock + " of client " + id + " is missing");
    }

    /** The oldest transaction in which it has grown is over. */
    void settle() {
        oldest = Objects.requireNonNull(oldest).next;
        if (oldest == null) {
            newest = null;
        }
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
     * Merges a struct with those before it as far as that goes.
     *
     * @return how many there are fewer
     */
    int mergeToLeft(int index, Store store) {
        int at = index;
        while (at > 0 && structs[at - 1].isContinuedBy(structs[at])) {
            at--;
        }
        // From the left, so that each unit is copied once.
        for (int i = at + 1; i <= index; i++) {
            structs[at].merge(structs[i]);
            store.weigh(-structs[i].ownWeight());
        }
        int merged = index - at;
        if (merged > 0) {
            System.arraycopy(structs, index + 1, structs, at + 1, size - index - 1);
            Arrays.fill(structs, size - merged, size, null);
            size -= merged;
        }
        return merged;
    }

    @Override
    public String toString() {
        return id + ":" + next();
    }
}
