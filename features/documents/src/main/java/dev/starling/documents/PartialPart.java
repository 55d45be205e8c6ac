package dev.starling.documents;

import dev.starling.document.MalformedUpdate;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The bytes of a part that have arrived so far. Only one download at a time uses it. */
final class PartialPart {
    private static final int LENGTH_MAX = Integer.MAX_VALUE - 8;

    private final long id;
    private final int length;
    private final List<byte[]> pieces = new ArrayList<>();
    private int received;

    PartialPart(long id, long length) {
        if (length > LENGTH_MAX) {
            throw new MalformedUpdate("a part of " + length + " bytes is too long");
        }
        this.id = id;
        this.length = (int) length;
    }

    long id() {
        return id;
    }

    int length() {
        return length;
    }

    int received() {
        return received;
    }

    boolean isComplete() {
        return received == length;
    }

    void add(byte[] piece) {
        if (piece.length == 0 || piece.length > length - received) {
            throw new MalformedUpdate("the data does not match the length of its part");
        }
        pieces.add(piece);
        received += piece.length;
    }

    /** Returns the complete update, and releases the pieces. */
    byte[] take() {
        ByteBuffer update = ByteBuffer.allocate(length);
        pieces.forEach(update::put);
        pieces.clear();
        return update.array();
    }
}
