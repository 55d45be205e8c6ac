package dev.starling.document;

import dev.starling.internal.documents.wire.StructWriter;

/** The unit of the Yjs data model: {@code length} consecutive clocks of one client, starting at {@code clock}. */
abstract sealed class Struct permits Item, GcStruct, SkipStruct {
    /** The highest clock that the formats can represent. */
    static final long CLOCK_MAX = (1L << 53) - 1;

    /** The approximate memory use of a struct without its content, in bytes. */
    static final int WEIGHT = 130;

    final ClientStructs client;
    long clock;
    long length;

    Struct(ClientStructs client, long clock, long length) {
        this.client = client;
        this.clock = clock;
        this.length = length;
    }

    long end() {
        return clock + length;
    }

    /** Returns the approximate memory use without the content, in bytes. Merging saves this amount. */
    long ownWeight() {
        return WEIGHT;
    }

    /** Returns the approximate memory use with the content, in bytes. */
    long weight() {
        return ownWeight();
    }

    abstract boolean isDeleted();

    /** Returns whether the following struct in the store can be merged into this one. */
    abstract boolean isContinuedBy(Struct next);

    /** Merges the following struct into this one. */
    abstract void merge(Struct next);

    /** Integrates the struct into a document, skipping the first {@code known} units. */
    abstract void integrate(Transaction transaction, long known);

    /** Encodes the struct, skipping the first {@code from} units. */
    abstract void write(StructWriter out, long from);

    /** Returns a copy without the first units. The struct must not be integrated yet. */
    abstract Struct without(long first);
}
