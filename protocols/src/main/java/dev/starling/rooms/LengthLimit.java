package dev.starling.rooms;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.document.Updates;
import dev.starling.document.wire.ByteReader;

/** How long browsers may make a document. Changes are added up; only when that is too much, message and document are measured. */
final class LengthLimit {
    private static final long UNKNOWN = Integer.MAX_VALUE;

    private final Document document;
    private final int bytesMax;
    private long bytes = UNKNOWN;
    private boolean exact;

    LengthLimit(Document document, int bytesMax) {
        this.document = document;
        this.bytesMax = bytesMax;
        document.onUpdate((update, origin) -> {
            bytes += update.length;
            exact = false;
        });
    }

    /** Whether there is room for a sync message that writes. What the document has already, and deletions, need none. */
    boolean takes(Bytes message) {
        if (bytes + message.length() <= bytesMax) {
            return true;
        }
        ByteReader in = new ByteReader(message.shared());
        in.varUint();
        int more = Updates.newBytes(in.block(), document);
        if (more == 0) {
            return true;
        }
        if (bytes + more > bytesMax && !exact) {
            bytes = document.state().length;
            exact = true;
        }
        return bytes + more <= bytesMax;
    }
}
