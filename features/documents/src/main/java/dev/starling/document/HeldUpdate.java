package dev.starling.document;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.wire.StructWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An update in format 1 that is held back, with what it needs and what it supplies. */
final class HeldUpdate {
    private static final int ENTRY_WEIGHT = 250;
    private static final int NEED_WEIGHT = 100;

    final Bytes bytes;

    /** For each client of which something was missing on arrival, the last missing id. */
    final List<StructId> needs;

    final DeleteSet written;

    /** The number of needs that are known to have arrived. */
    private int met;

    /** Whether this update is still held back. */
    boolean present;

    HeldUpdate(DecodedUpdate decoded, List<StructId> needs) {
        bytes = Bytes.wrap(decoded.write(StructWriter.format1()));
        written = decoded.written();
        this.needs = needs;
    }

    /** Returns the first need that has not arrived, or null if the update can be applied. */
    @Nullable
    StructId awaited() {
        while (met < needs.size()
                && needs.get(met).clock() < needs.get(met).client().nextClock()) {
            met++;
        }
        return met < needs.size() ? needs.get(met) : null;
    }

    /** Forgets which needs have arrived, because a rollback may have removed them. */
    void reset() {
        met = 0;
    }

    long weight() {
        return ENTRY_WEIGHT + bytes.length() + written.weight() + (long) NEED_WEIGHT * needs.size();
    }
}
