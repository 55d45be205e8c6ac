package dev.starling.document;

import dev.starling.internal.documents.wire.ByteWriter;

/**
 * A Yjs snapshot: the delete set and the state vector of a document at one moment.
 *
 * @param format1 the snapshot in update format 1
 * @param format2 the snapshot in update format 2
 */
public record Snapshot(byte[] format1, byte[] format2) {
    /**
     * Takes a snapshot of the current state. Reading that state later requires a document without garbage collection.
     */
    public static Snapshot of(Document document) {
        return new Snapshot(write(document, false), write(document, true));
    }

    private static byte[] write(Document document, boolean second) {
        DeleteSet deleted = DeleteSet.deletedIn(document.store());
        ByteWriter out = new ByteWriter();
        out.varUint(deleted.clients().size());
        for (ClientStructs client : deleted.clients()) {
            DeleteSet.ClockRanges spans = deleted.of(client);
            out.varUint(client.id);
            out.varUint(spans.size());
            long before = 0;
            for (int i = 0; i < spans.size(); i++) {
                long length = spans.until(i) - spans.from(i);
                out.varUint(spans.from(i) - (second ? before : 0));
                out.varUint(second ? length - 1 : length);
                before = spans.until(i);
            }
        }
        out.raw(document.stateVector());
        return out.toBytes();
    }
}
