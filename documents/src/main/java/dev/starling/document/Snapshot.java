package dev.starling.document;

import dev.starling.document.wire.ByteWriter;

/** A moment in a document's history, in a few bytes: what was deleted by then, and how much of each client was known. */
public record Snapshot(byte[] format1, byte[] format2) {
    /** As of now. To read the past from it later, the document must not let go of what is deleted. */
    public static Snapshot of(Document document) {
        return new Snapshot(write(document, false), write(document, true));
    }

    private static byte[] write(Document document, boolean second) {
        Ranges deleted = Ranges.deletedIn(document.store());
        ByteWriter out = new ByteWriter();
        out.varUint(deleted.clients().size());
        for (Replica client : deleted.clients()) {
            Ranges.Spans spans = deleted.of(client);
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
