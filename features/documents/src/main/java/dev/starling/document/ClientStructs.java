package dev.starling.document;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** All structs of one client, in clock order and without gaps. */
final class ClientStructs extends StructList {
    /** The client id. Yjs 13 uses 32 bits, and other implementations use 53. */
    final long id;

    private long nextClock;

    /** Whether this client is in the store's queue of {@link StructStore#advanced} clients. */
    boolean queued;

    /** The head of the list that records this client's clock before each unfinished transaction. */
    private Transaction.@Nullable ClockAdvance oldest;

    private Transaction.@Nullable ClockAdvance newest;

    ClientStructs(long id) {
        this.id = id;
    }

    /** Returns the next expected clock. */
    long nextClock() {
        return nextClock;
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
        insert(size(), struct);
        nextClock = struct.end();
        return first;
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
        Struct last = at(size() - 1);
        remove(size() - 1, 1);
        nextClock = last.clock;
        return last;
    }

    /**
     * Merges a struct with as many preceding structs as possible.
     *
     * @return the number of structs that were removed
     */
    int mergeToLeft(int index, StructStore store) {
        int first = index;
        while (first > 0 && at(first - 1).isContinuedBy(at(first))) {
            first--;
        }
        // Merging from the left copies each unit only once.
        Struct merged = at(first);
        for (int i = first + 1; i <= index; i++) {
            merged.merge(at(i));
            store.addWeight(-at(i).ownWeight());
        }
        remove(first + 1, index - first);
        return index - first;
    }

    /** Joins an item with the one from which a failed edit has split it. */
    void revertSplit(Item rest, StructStore store) {
        int index = find(rest.clock);
        at(index - 1).merge(rest);
        store.addWeight(-rest.ownWeight());
        store.redone().remove(rest);
        remove(index, 1);
    }

    @Override
    public String toString() {
        return id + ":" + nextClock();
    }
}
