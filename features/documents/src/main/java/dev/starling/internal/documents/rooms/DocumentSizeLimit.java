package dev.starling.internal.documents.rooms;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.internal.documents.wire.ByteReader;

/**
 * Limits the size to which browsers may grow a document. It adds up the sizes of updates, and encodes the document to
 * measure it only when that sum exceeds the limit.
 */
final class DocumentSizeLimit {
    private static final long UNKNOWN = Integer.MAX_VALUE;
    /**
     * The document may exceed the limit by one part in this number, so that a nearly full room is not measured at every
     * keystroke.
     */
    private static final int SLACK_PARTS = 256;

    private final Document document;
    private final int bytesMax;
    private long bytes = UNKNOWN;
    private long measured = UNKNOWN;

    DocumentSizeLimit(Document document, int bytesMax) {
        this.document = document;
        this.bytesMax = bytesMax;
        document.onUpdate((update, origin) -> bytes += update.length);
    }

    /** Returns whether a sync message fits. Known content and deletions need no space. */
    boolean allows(Bytes message) {
        if (bytes + message.length() <= bytesMax) {
            return true;
        }
        ByteReader in = new ByteReader(message.backingArray());
        in.varUint();
        int more = CRDT.unappliedBytes(in.block(), document);
        if (more == 0 || (measured + more <= bytesMax && bytes - measured < bytesMax / SLACK_PARTS)) {
            return true;
        }
        if (bytes + more > bytesMax && (bytes != measured || measured == UNKNOWN)) {
            bytes = document.encodeState().length;
            measured = bytes;
        }
        return bytes + more <= bytesMax;
    }
}
