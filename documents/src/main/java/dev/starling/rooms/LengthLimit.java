package dev.starling.rooms;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.document.Updates;
import dev.starling.document.wire.ByteReader;

/** How long browsers may make a document. Changes are added up; only when that is too much, message and document are measured. */
final class LengthLimit {
    private static final long UNKNOWN = Integer.MAX_VALUE;
    /** It may be too long by one part in so many, so that a full room is not measured at every letter. */
    private static final int SLACK_PARTS = 256;

    private final Document document;
    private final int bytesMax;
    private long bytes = UNKNOWN;
    private long measured = UNKNOWN;

    LengthLimit(Document document, int bytesMax) {
        this.document = document;
        this.bytesMax = bytesMax;
        document.onUpdate((update, origin) -> bytes += update.length);
    }

    /** Whether there is room for a sync message that writes. What the document has already, and deletions, need none. */
    boolean takes(Bytes message) {
        if (bytes + message.length() <= bytesMax) {
            return true;
        }
        ByteReader in = new ByteReader(message.shared());
        in.varUint();
        int more = Updates.newBytes(in.block(), document);
        if (more == 0 || (measured + more <= bytesMax && bytes - measured < bytesMax / SLACK_PARTS)) {
            return true;
        }
        if (bytes + more > bytesMax && (bytes != measured || measured == UNKNOWN)) {
            bytes = document.state().length;
            measured = bytes;
        }
        return bytes + more <= bytesMax;
    }
}
