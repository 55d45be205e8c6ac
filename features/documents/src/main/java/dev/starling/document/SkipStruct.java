package dev.starling.document;

import dev.starling.internal.documents.wire.StructWriter;

/**
 * A gap in a merged update: a range of clocks for which it has no content ({@code Skip} in Yjs). It never occurs in a
 * document.
 */
final class SkipStruct extends Struct {
    static final int REF = 10;

    SkipStruct(ClientStructs client, long clock, long length) {
        super(client, clock, length);
    }

    @Override
    boolean isDeleted() {
        return true;
    }

    @Override
    boolean isContinuedBy(Struct next) {
        return false;
    }

    @Override
    void merge(Struct next) {
        throw new IllegalStateException("a skip struct cannot be merged");
    }

    @Override
    void integrate(Transaction transaction, long known) {
        throw new IllegalStateException("a skip struct cannot be integrated");
    }

    @Override
    void write(StructWriter out, long from) {
        out.info(REF);
        out.number(length - from);
    }

    @Override
    SkipStruct without(long first) {
        return new SkipStruct(client, clock + first, length - first);
    }
}
