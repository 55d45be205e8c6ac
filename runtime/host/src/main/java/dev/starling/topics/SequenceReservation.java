package dev.starling.topics;

import static dev.starling.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.peer.ProtocolStore;
import java.nio.ByteBuffer;

/**
 * Stores a bound on the sequence numbers of published messages, so that the next run continues above it even if the clock has been set
 * back. The stored form is the bound as eight big-endian bytes.
 */
final class SequenceReservation {
    /**
     * The distance of the bound from the latest number, which is a time in nanoseconds. A publisher writes at most once in half of this
     * time. After a quick restart, the numbers are this far in the future, which receivers still treat as timestamps.
     */
    private static final long AHEAD_NS = 60 * SECOND;

    private final ProtocolStore store;
    private long bound;

    /** May block while it reads the store. */
    SequenceReservation(ProtocolStore store) {
        this.store = store;
        Bytes stored = store.readBlob();
        bound = stored.length() < Long.BYTES
                ? 0
                : ByteBuffer.wrap(stored.toArray()).getLong();
    }

    /** Returns a number that is at least as high as all that were used. */
    long bound() {
        return bound;
    }

    void onUsed(long number) {
        if (number > bound - AHEAD_NS / 2) {
            bound = number + AHEAD_NS;
            store.writeBlob(
                    Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(bound).array()));
        }
    }
}
