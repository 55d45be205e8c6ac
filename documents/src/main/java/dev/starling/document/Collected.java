package dev.starling.document;

import dev.starling.document.wire.StructWriter;

/** A garbage-collected range of clocks, whose content and position are gone ({@code GC} in Yjs). */
final class Collected extends Struct {
    static final int REF = 0;

    Collected(Replica client, long clock, long length) {
        super(client, clock, length);
    }

    @Override
    boolean isDeleted() {
        return true;
    }

    @Override
    boolean isContinuedBy(Struct next) {
        return next instanceof Collected;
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
    Collected without(long first) {
        return new Collected(client, clock + first, length - first);
    }
}
