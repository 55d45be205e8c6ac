package dev.starling.document;

import dev.starling.document.wire.StructWriter;

/** A part of what one client has written: it covers {@code length} clocks from {@code clock} on. */
abstract sealed class Struct permits Item, Collected, Skipped {
    /** The highest number of the formats. */
    static final long CLOCK_MAX = (1L << 53) - 1;

    /** Bytes of memory that one takes beside what it holds, about. */
    static final int WEIGHT = 130;

    final Replica client;
    long clock;
    long length;

    Struct(Replica client, long clock, long length) {
        this.client = client;
        this.clock = clock;
        this.length = length;
    }

    long end() {
        return clock + length;
    }

    /** Bytes of memory, about, without what it holds: what is saved when it is merged. */
    long ownWeight() {
        return WEIGHT;
    }

    /** The same with what it holds. */
    long weight() {
        return ownWeight();
    }

    abstract boolean isDeleted();

    /** Whether it can be one with what follows it in the store. */
    abstract boolean isContinuedBy(Struct next);

    /** Takes that in. */
    abstract void merge(Struct next);

    /** Puts it into a document, without the first units, which are known already. */
    abstract void integrate(Transaction transaction, long known);

    /** Writes it without its first units. */
    abstract void write(StructWriter out, long from);

    /** The part from a unit on, of something that no document has yet. */
    abstract Struct without(long first);
}
