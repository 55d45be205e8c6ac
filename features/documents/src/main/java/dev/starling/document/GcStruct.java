package dev.starling.document;

import dev.starling.internal.documents.wire.StructWriter;

/** A garbage-collected range of clocks, whose content and position are gone ({@code GC} in Yjs). */
final class GcStruct extends Struct {
    static final int REF = 0;

    GcStruct(ClientStructs client, long clock, long length) {
        super(client, clock, length);
    }

    @Override
    boolean isDeleted() {
        return true;
    }

    @Override
    boolean isContinuedBy(Struct next) {
        return next instanceof GcStruct;
    }

    @Override
    void merge(Struct next) {
        length += next.length;
    }

    @Override
    void integrate(Transaction transaction, long known) {
        clock += known;
        length -= known;
        transaction.append(this);
    }

    @Override
    void write(StructWriter out, long from) {
        out.info(REF);
        out.length(length - from);
    }

    @Override
    GcStruct without(long first) {
        return new GcStruct(client, clock + first, length - first);
    }
}
